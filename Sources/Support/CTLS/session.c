#include "internal.h"

static bool configure(quorum_session *session, const char *name) {
    SSL *ssl = session->ssl;
    BIO *bio = quorum_session_new_bio(session);
    if (bio == NULL) return false;
    SSL_set_bio(ssl, bio, bio);
    if (!SSL_set_app_data(ssl, session)) return false;
    if (SSL_is_server(ssl)) {
        SSL_set_accept_state(ssl);
        return true;
    }
    SSL_set_connect_state(ssl);
    return (name[0] == 0 || SSL_set_tlsext_host_name(ssl, name))
           && SSL_set_alpn_protos(ssl, session->protocols, session->protocol_count) == 0;
}

quorum_session *quorum_session_new(const quorum_context *context, const char *name, const uint8_t *protocols, size_t count) {
    quorum_session *session = count > UINT16_MAX ? NULL : calloc(1, sizeof *session + count);
    if (session == NULL) return NULL;
    if (count > 0) memcpy(session->protocols, protocols, count);
    session->protocol_count = (unsigned)count;
    session->ssl = SSL_new(context->ssl);
    if (session->ssl != NULL && configure(session, name)) return session;
    quorum_session_free(session);
    return NULL;
}

void quorum_session_free(quorum_session *session) {
    SSL_free(session->ssl);
    free(session->output);
    free(session);
}

/// SSL_get_error reads the thread's errors, so each operation first clears those that other work has left.
static int result(quorum_session *session, int outcome) {
    if (session->error != 0) return QUORUM_SESSION_FAILED;
    if (outcome > 0) return outcome;
    switch (SSL_get_error(session->ssl, outcome)) {
    case SSL_ERROR_WANT_READ: return QUORUM_SESSION_NEEDS_INPUT;
    case SSL_ERROR_WANT_RETRY_VERIFY: return QUORUM_SESSION_NEEDS_VERDICT;
    case SSL_ERROR_ZERO_RETURN: return QUORUM_SESSION_CLOSED;
    default:
        // Details from lower layers come before the cause, and generalities after it.
        while (ERR_GET_LIB(session->error) != ERR_LIB_SSL && ERR_peek_error() != 0) session->error = ERR_get_error();
        return QUORUM_SESSION_FAILED;
    }
}

int quorum_session_handshake(quorum_session *session) {
    ERR_clear_error();
    return result(session, SSL_do_handshake(session->ssl));
}

int quorum_session_read(quorum_session *session, void *bytes, int count) {
    if (session->input_count == 0 && !SSL_has_pending(session->ssl)) return QUORUM_SESSION_NEEDS_INPUT;
    ERR_clear_error();
    return result(session, SSL_read(session->ssl, bytes, count));
}

int quorum_session_write(quorum_session *session, const void *bytes, size_t count) {
    size_t written = 0;
    ERR_clear_error();
    return result(session, SSL_write_ex(session->ssl, bytes, count, &written));
}

void quorum_session_judge(quorum_session *session, bool is_accepted) {
    session->verdict = is_accepted ? VERDICT_ACCEPTED : VERDICT_REFUSED;
}

void quorum_session_shut_down(quorum_session *session) {
    if (!(SSL_get_shutdown(session->ssl) & SSL_SENT_SHUTDOWN)) SSL_shutdown(session->ssl);
}

int quorum_session_cause(const quorum_session *session) {
    int reason = ERR_GET_LIB(session->error) == ERR_LIB_SSL ? ERR_GET_REASON(session->error) : 0;
    if (reason >= SSL_AD_REASON_OFFSET && reason <= SSL_AD_REASON_OFFSET + UINT8_MAX) return reason - SSL_AD_REASON_OFFSET;
    switch (reason) {
    case SSL_R_CERTIFICATE_VERIFY_FAILED:
        if (SSL_get_verify_result(session->ssl) == X509_V_ERR_CERT_NOT_YET_VALID) return QUORUM_CAUSE_CERTIFICATE_NOT_YET_VALID;
        return QUORUM_CAUSE_UNTRUSTED_CERTIFICATE;
    case SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE: return QUORUM_CAUSE_MISSING_CERTIFICATE;
    case ERR_R_ASN1_LIB:
    case SSL_R_CERT_LENGTH_MISMATCH: return QUORUM_CAUSE_MALFORMED_CERTIFICATE;
    case SSL_R_ECC_CERT_NOT_FOR_SIGNING: return QUORUM_CAUSE_KEY_USAGE;
    case SSL_R_HTTP_REQUEST:
    case SSL_R_HTTPS_PROXY_REQUEST:
    case SSL_R_PACKET_LENGTH_TOO_LONG:
    case SSL_R_WRONG_VERSION_NUMBER: return QUORUM_CAUSE_NOT_TLS;
    case SSL_R_UNSUPPORTED_PROTOCOL: return QUORUM_CAUSE_UNSUPPORTED_VERSION;
    case SSL_R_NO_RENEGOTIATION: return QUORUM_CAUSE_RENEGOTIATION;
    default: return QUORUM_CAUSE_OTHER;
    }
}

const char *quorum_session_error(const quorum_session *session) {
    long verdict = SSL_get_verify_result(session->ssl);
    const char *text = verdict != X509_V_OK ? X509_verify_cert_error_string(verdict) : ERR_reason_error_string(session->error);
    return text == NULL ? "unknown error" : text;
}

bool quorum_session_is_inside_record(const quorum_session *session) {
    // A complete header is no longer pending, and the state is then "read body".
    return SSL_has_pending(session->ssl) || strcmp(SSL_rstate_string(session->ssl), "RB") == 0;
}

bool quorum_session_was_asked_for_certificate(const quorum_session *session) { return session->was_asked_for_certificate; }

uint16_t quorum_session_version(const quorum_session *session) { return (uint16_t)SSL_version(session->ssl); }

const char *quorum_session_cipher(const quorum_session *session) { return SSL_CIPHER_standard_name(SSL_get_current_cipher(session->ssl)); }

const uint8_t *quorum_session_protocol(const quorum_session *session, unsigned *count) {
    const uint8_t *bytes = NULL;
    SSL_get0_alpn_selected(session->ssl, &bytes, count);
    return bytes;
}

static size_t encode(const X509 *certificate, uint8_t *der) {
    int count = certificate == NULL ? 0 : i2d_X509(certificate, der == NULL ? NULL : &der);
    return count < 0 ? 0 : (size_t)count;
}

size_t quorum_session_peer_certificate(const quorum_session *session, uint8_t *der) {
    return encode(SSL_get0_peer_certificate(session->ssl), der);
}

size_t quorum_session_server_chain(const quorum_session *session, uint8_t *der) {
    const STACK_OF(X509) *chain = SSL_get_peer_cert_chain(session->ssl);
    size_t total = 0;
    for (int index = 0; index < sk_X509_num(chain); index++) {
        size_t count = encode(sk_X509_value(chain, index), der == NULL ? NULL : der + total);
        if (count == 0) return 0;
        total += count;
    }
    return total;
}
