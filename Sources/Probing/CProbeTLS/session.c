#include "session.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

/// The library's own list, and those that other clients accept too. Without them a healthy server with such a key would seem to be down.
static const uint16_t signatures[] = {
    SSL_SIGN_ECDSA_SECP256R1_SHA256, SSL_SIGN_RSA_PSS_RSAE_SHA256, SSL_SIGN_RSA_PKCS1_SHA256,
    SSL_SIGN_ECDSA_SECP384R1_SHA384, SSL_SIGN_RSA_PSS_RSAE_SHA384, SSL_SIGN_RSA_PKCS1_SHA384,
    SSL_SIGN_ECDSA_SECP521R1_SHA512, SSL_SIGN_RSA_PSS_RSAE_SHA512, SSL_SIGN_RSA_PKCS1_SHA512,
    SSL_SIGN_ED25519, SSL_SIGN_RSA_PKCS1_SHA1,
};

enum { MAXIMUM_CLIENT_CHAIN = 16 };

static enum ssl_verify_result_t give_verdict(SSL *ssl, uint8_t *alert) {
    const quorum_session *session = SSL_get_app_data(ssl);
    *alert = SSL_AD_BAD_CERTIFICATE;
    return session->verdict;
}

static int note_certificate_request(SSL *ssl, void *unused) {
    (void)unused;
    quorum_session *session = SSL_get_app_data(ssl);
    session->was_asked_for_certificate = 1;
    return 1;
}

static int set_identity(SSL_CTX *context, const uint8_t *certificate, size_t certificate_count, const uint8_t *key, size_t key_count) {
    CRYPTO_BUFFER *chain[MAXIMUM_CLIENT_CHAIN];
    size_t count = 0;
    uint8_t *der = NULL;
    long length = 0;
    BIO *text = BIO_new_mem_buf(certificate, (ossl_ssize_t)certificate_count);
    while (text != NULL && count < MAXIMUM_CLIENT_CHAIN && PEM_bytes_read_bio(&der, &length, NULL, PEM_STRING_X509, text, NULL, NULL)) {
        chain[count] = CRYPTO_BUFFER_new(der, (size_t)length, NULL);
        if (chain[count] != NULL) count++;
        OPENSSL_free(der);
    }
    BIO_free(text);
    text = BIO_new_mem_buf(key, (ossl_ssize_t)key_count);
    EVP_PKEY *parsed = text == NULL ? NULL : PEM_read_bio_PrivateKey(text, NULL, NULL, NULL);
    int is_set = count > 0 && parsed != NULL && SSL_CTX_set_chain_and_key(context, chain, count, parsed, NULL)
                 && SSL_CTX_check_private_key(context);
    BIO_free(text);
    EVP_PKEY_free(parsed);
    while (count > 0) CRYPTO_BUFFER_free(chain[--count]);
    return is_set;
}

quorum_client *quorum_client_new(
    uint16_t minimum, uint16_t maximum, const uint8_t *certificate, size_t certificate_count, const uint8_t *key, size_t key_count) {
    // This method leaves certificates unparsed, so a chain that is known already costs only its digest.
    SSL_CTX *context = SSL_CTX_new(TLS_with_buffers_method());
    int is_ready = context != NULL && SSL_CTX_set_min_proto_version(context, minimum) && SSL_CTX_set_max_proto_version(context, maximum)
                   && SSL_CTX_set_verify_algorithm_prefs(context, signatures, sizeof signatures / sizeof *signatures)
                   && SSL_CTX_set1_groups_list(context, "X25519:P-256:P-384:P-521")
                   && (certificate_count + key_count == 0 || set_identity(context, certificate, certificate_count, key, key_count));
    ERR_clear_error();
    if (!is_ready) {
        SSL_CTX_free(context);
        return NULL;
    }
    SSL_CTX_set_custom_verify(context, SSL_VERIFY_PEER, give_verdict);
    SSL_CTX_set_cert_cb(context, note_certificate_request, NULL);
    // A resumed session would not show the certificate.
    SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_options(context, SSL_OP_NO_TICKET);
    return (quorum_client *)context;
}

void quorum_client_free(quorum_client *client) { SSL_CTX_free((SSL_CTX *)client); }

static int read_lent(BIO *bio, char *bytes, int room) {
    quorum_session *session = BIO_get_data(bio);
    BIO_clear_retry_flags(bio);
    if (session->input_count == 0) {
        BIO_set_retry_read(bio);
        return -1;
    }
    size_t count = session->input_count < (size_t)room ? session->input_count : (size_t)room;
    memcpy(bytes, session->input, count);
    session->input += count;
    session->input_count -= count;
    return (int)count;
}

static BIO_METHOD *lent_method;

static void make_lent_method(void) {
    lent_method = BIO_meth_new(BIO_TYPE_SOURCE_SINK, "lent bytes");
    if (lent_method != NULL) BIO_meth_set_read(lent_method, read_lent);
}

quorum_session *quorum_session_new(quorum_client *client, const char *name, const uint8_t *protocols, size_t count) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, make_lent_method);
    quorum_session *session = lent_method == NULL ? NULL : calloc(1, sizeof *session);
    if (session == NULL) return NULL;
    session->verdict = ssl_verify_retry;
    SSL *ssl = session->ssl = SSL_new((SSL_CTX *)client);
    if (ssl != NULL) SSL_set_bio(ssl, BIO_new(lent_method), BIO_new(BIO_s_mem()));
    int is_ready = ssl != NULL && SSL_get_rbio(ssl) != NULL && SSL_get_wbio(ssl) != NULL && SSL_set_app_data(ssl, session)
                   && (name[0] == 0 || SSL_set_tlsext_host_name(ssl, name)) && SSL_set_alpn_protos(ssl, protocols, count) == 0;
    if (!is_ready) {
        quorum_session_free(session);
        ERR_clear_error();
        return NULL;
    }
    BIO_set_data(SSL_get_rbio(ssl), session);
    BIO_set_init(SSL_get_rbio(ssl), 1);
    SSL_set_connect_state(ssl);
    return session;
}

void quorum_session_free(quorum_session *session) {
    SSL_free(session->ssl);
    free(session);
}

void quorum_session_lend(quorum_session *session, const void *bytes, size_t count) {
    session->input = bytes;
    session->input_count = count;
}

size_t quorum_session_unread(const quorum_session *session) { return session->input_count; }

const uint8_t *quorum_session_output(quorum_session *session, size_t *count) {
    const uint8_t *bytes = NULL;
    BIO_mem_contents(SSL_get_wbio(session->ssl), &bytes, count);
    return bytes;
}

void quorum_session_clear_output(quorum_session *session) { BIO_reset(SSL_get_wbio(session->ssl)); }

static int result(quorum_session *session, int outcome) {
    if (outcome > 0) return outcome;
    int error = SSL_get_error(session->ssl, outcome);
    if (session->error == 0) session->error = ERR_peek_error();
    ERR_clear_error();
    switch (error) {
    case SSL_ERROR_WANT_READ: return QUORUM_SESSION_NEEDS_INPUT;
    case SSL_ERROR_WANT_CERTIFICATE_VERIFY: return QUORUM_SESSION_NEEDS_VERDICT;
    case SSL_ERROR_ZERO_RETURN: return QUORUM_SESSION_CLOSED;
    default: return QUORUM_SESSION_FAILED;
    }
}

int quorum_session_handshake(quorum_session *session) { return result(session, SSL_do_handshake(session->ssl)); }

int quorum_session_read(quorum_session *session, void *bytes, int count) { return result(session, SSL_read(session->ssl, bytes, count)); }

int quorum_session_write(quorum_session *session, const void *bytes, int count) {
    return result(session, SSL_write(session->ssl, bytes, count));
}

void quorum_session_judge(quorum_session *session, int is_accepted) { session->verdict = is_accepted ? ssl_verify_ok : ssl_verify_invalid; }

void quorum_session_shut_down(quorum_session *session) {
    SSL_shutdown(session->ssl);
    ERR_clear_error();
}

const char *quorum_session_error(const quorum_session *session) {
    const char *name = ERR_reason_error_string(session->error);
    return name == NULL ? "unknown error" : name;
}

int quorum_session_was_asked_for_certificate(const quorum_session *session) { return session->was_asked_for_certificate; }

uint16_t quorum_session_version(const quorum_session *session) { return (uint16_t)SSL_version(session->ssl); }

uint16_t quorum_session_cipher(const quorum_session *session) {
    const SSL_CIPHER *cipher = SSL_get_current_cipher(session->ssl);
    return cipher == NULL ? 0 : SSL_CIPHER_get_protocol_id(cipher);
}

const uint8_t *quorum_session_protocol(const quorum_session *session, unsigned *count) {
    const uint8_t *bytes = NULL;
    SSL_get0_alpn_selected(session->ssl, &bytes, count);
    return bytes;
}

const char *quorum_cipher_name(uint16_t cipher) {
    const SSL_CIPHER *known = SSL_get_cipher_by_value(cipher);
    return known == NULL ? "unknown" : SSL_CIPHER_standard_name(known);
}
