#include "internal.h"

// Security level 0 admits TLS 1.0, SHA-1 and RSA 1024. It forbids nothing, so these lists and quorum_openssl_verify name what is allowed.
static const char tls13_ciphers[] = "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256";
static const char ciphers[] = "ECDHE+AES128+AESGCM:ECDHE+AESGCM:ECDHE+CHACHA20:ECDHE+AES128+SHA1:ECDHE+AES+SHA1:"
                              "AES128-GCM-SHA256:AES256-GCM-SHA384:AES128-SHA:AES256-SHA";
static const char signatures[] = "ECDSA+SHA256:rsa_pss_rsae_sha256:RSA+SHA256:ECDSA+SHA384:rsa_pss_rsae_sha384:RSA+SHA384:"
                                 "ECDSA+SHA512:rsa_pss_rsae_sha512:RSA+SHA512:ed25519:RSA+SHA1";
#define CURVES "X25519:P-256:P-384:P-521"
/// OpenSSL has these from 3.5 on. They come last, so a hello has such a key only when the server asks: it does not fit into one packet.
#define POST_QUANTUM_GROUPS "X25519MLKEM768:SecP256r1MLKEM768:SecP384r1MLKEM1024"

/// As in Go. OpenSSL's default is 100 KiB.
enum { MAXIMUM_SERVER_CHAIN_BYTES = 256 << 10 };

static int check_peer(X509_STORE_CTX *check, void *argument) {
    const quorum_context *context = argument;
    SSL *ssl = X509_STORE_CTX_get_ex_data(check, SSL_get_ex_data_X509_STORE_CTX_idx());
    if (context->role == QUORUM_ROLE_PROBER) {
        const quorum_session *session = SSL_get_app_data(ssl);
        // Before 3.0.2, OpenSSL does not know this call, and suspends the handshake for a result of -1.
        if (session->verdict == VERDICT_PENDING) return SSL_set_retry_verify(ssl) ? 1 : -1;
        if (session->verdict == VERDICT_REFUSED) X509_STORE_CTX_set_error(check, X509_V_ERR_CERT_REJECTED);
        return session->verdict == VERDICT_ACCEPTED;
    }
    // A server's curves are for the key exchange, which is settled by now. TLS 1.2 would hold the client's certificate to them too.
    if (SSL_is_server(ssl) && SSL_version(ssl) < TLS1_3_VERSION && !SSL_set1_groups_list(ssl, CURVES)) return 0;
    return context->accepts_any_certificate || quorum_verify_peer(context, ssl, check);
}

/// OpenSSL declines a renegotiation with a mere warning, after which both sides may wait forever.
static void note_renegotiation(const SSL *ssl, int event, int alert) {
    if (event != SSL_CB_WRITE_ALERT || (alert & 0xFF) != SSL_AD_NO_RENEGOTIATION) return;
    quorum_session *session = SSL_get_app_data(ssl);
    session->error = ERR_PACK(ERR_LIB_SSL, 0, SSL_R_NO_RENEGOTIATION);
}

static int note_certificate_request(SSL *ssl, void *unused) {
    (void)unused;
    quorum_session *session = SSL_get_app_data(ssl);
    session->was_asked_for_certificate = true;
    return 1;
}

/// Without a protocol in common, the handshake goes on with none.
static int choose_protocol(SSL *ssl, const uint8_t **chosen, uint8_t *count, const uint8_t *offered, unsigned offered_count, void *unused) {
    (void)unused;
    const quorum_session *session = SSL_get_app_data(ssl);
    if (session->protocol_count == 0 || offered_count == 0) return SSL_TLSEXT_ERR_NOACK;
    int result = SSL_select_next_proto((uint8_t **)chosen, count, session->protocols, session->protocol_count, offered, offered_count);
    return result == OPENSSL_NPN_NEGOTIATED ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_NOACK;
}

static bool configure_server(SSL_CTX *ssl) {
    static const uint8_t name[] = "quorum";
    SSL_CTX_set_alpn_select_cb(ssl, choose_protocol, NULL);
    // Without a name for its sessions, a server that asks for certificates fails each resumption.
    return SSL_CTX_set_session_id_context(ssl, name, sizeof name) && SSL_CTX_set_num_tickets(ssl, 1)
           && SSL_CTX_set_tlsext_ticket_key_evp_cb(ssl, quorum_use_ticket_key)
           && SSL_CTX_set_session_ticket_cb(ssl, NULL, quorum_check_ticket, SSL_CTX_get_app_data(ssl));
}

static void configure_client(SSL_CTX *ssl) {
    // A resumed session would not show the certificate. The other two are for old servers and load balancers.
    SSL_CTX_set_options(ssl, SSL_OP_NO_TICKET | SSL_OP_LEGACY_SERVER_CONNECT | SSL_OP_TLSEXT_PADDING);
    SSL_CTX_set_max_cert_list(ssl, MAXIMUM_SERVER_CHAIN_BYTES);
    SSL_CTX_set_cert_cb(ssl, note_certificate_request, NULL);
    // Without this mode, the result of check_peer is ignored.
    SSL_CTX_set_verify(ssl, SSL_VERIFY_PEER, NULL);
}

static bool configure(quorum_context *context, uint16_t minimum, uint16_t maximum) {
    SSL_CTX *ssl = context->ssl;
    SSL_CTX_set_security_level(ssl, 0);
    SSL_CTX_set_options(ssl, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION | SSL_OP_DONT_INSERT_EMPTY_FRAGMENTS);
    // A waiting connection holds no buffers for records, and the chain is sent as it was given.
    SSL_CTX_set_mode(ssl, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_NO_AUTO_CHAIN);
    // The cache would keep a session for each client without tickets.
    SSL_CTX_set_session_cache_mode(ssl, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_cert_verify_callback(ssl, check_peer, context);
    SSL_CTX_set_info_callback(ssl, note_renegotiation);
    if (context->role != QUORUM_ROLE_SERVER) configure_client(ssl);
    return SSL_CTX_set_app_data(ssl, context) && SSL_CTX_set_min_proto_version(ssl, minimum) && SSL_CTX_set_max_proto_version(ssl, maximum)
           && SSL_CTX_set_ciphersuites(ssl, tls13_ciphers) && SSL_CTX_set_cipher_list(ssl, ciphers)
           && SSL_CTX_set1_sigalgs_list(ssl, signatures)
           && (SSL_CTX_set1_groups_list(ssl, CURVES ":" POST_QUANTUM_GROUPS) || SSL_CTX_set1_groups_list(ssl, CURVES))
           && (context->role != QUORUM_ROLE_SERVER || configure_server(ssl));
}

quorum_context *quorum_context_new(int role, uint16_t minimum, uint16_t maximum, int64_t ticket_key_seconds) {
    quorum_openssl_begin();
    quorum_context *context = malloc(sizeof *context);
    if (context == NULL) return NULL;
    *context = (quorum_context){.role = role, .ticket_key_seconds = ticket_key_seconds, .lock = PTHREAD_MUTEX_INITIALIZER};
    OSSL_LIB_CTX *library = role == QUORUM_ROLE_PROBER ? quorum_lean_library() : NULL;
    context->ssl = SSL_CTX_new_ex(library, NULL, role == QUORUM_ROLE_SERVER ? TLS_server_method() : TLS_client_method());
    if (context->ssl != NULL && configure(context, minimum, maximum)) return context;
    quorum_context_free(context);
    return NULL;
}

void quorum_context_free(quorum_context *context) {
    SSL_CTX_free(context->ssl);
    sk_X509_pop_free(context->authorities, X509_free);
    pthread_mutex_destroy(&context->lock);
    OPENSSL_cleanse(&context->ticket_key, sizeof context->ticket_key);
    free(context);
}

static int use_identity(SSL_CTX *ssl, X509 *leaf, STACK_OF(X509) *intermediates, EVP_PKEY *key) {
    if (leaf == NULL) return QUORUM_IDENTITY_NO_CERTIFICATE;
    if (key == NULL) return QUORUM_IDENTITY_NO_KEY;
    if (X509_check_private_key(leaf, key) != 1) return QUORUM_IDENTITY_FOREIGN_KEY;
    return SSL_CTX_use_cert_and_key(ssl, leaf, key, intermediates, 1) == 1 ? QUORUM_IDENTITY_SET : QUORUM_IDENTITY_REFUSED;
}

int quorum_context_set_identity(quorum_context *context, const uint8_t *chain, size_t chain_count, const uint8_t *key, size_t key_count) {
    quorum_openssl_begin();
    STACK_OF(X509) *certificates = quorum_openssl_read_certificates(chain, chain_count);
    X509 *leaf = sk_X509_shift(certificates);
    EVP_PKEY *parsed = quorum_openssl_read_key(key, key_count);
    int result = use_identity(context->ssl, leaf, certificates, parsed);
    EVP_PKEY_free(parsed);
    X509_free(leaf);
    sk_X509_pop_free(certificates, X509_free);
    return result;
}

void quorum_context_ask_for_certificate(quorum_context *context, bool is_required, bool is_verified) {
    context->accepts_any_certificate = !is_verified;
    SSL_CTX_set_verify(context->ssl, SSL_VERIFY_PEER | (is_required ? SSL_VERIFY_FAIL_IF_NO_PEER_CERT : 0), NULL);
}

bool quorum_context_set_ciphers(quorum_context *context, const char *names) { return SSL_CTX_set_cipher_list(context->ssl, names); }

bool quorum_context_set_curves(quorum_context *context, const char *names) { return SSL_CTX_set1_groups_list(context->ssl, names); }

const char *quorum_context_find_cipher(const quorum_context *context, const char *standard_name) {
    const STACK_OF(SSL_CIPHER) *all = SSL_CTX_get_ciphers(context->ssl);
    for (int index = 0; index < sk_SSL_CIPHER_num(all); index++) {
        const SSL_CIPHER *cipher = sk_SSL_CIPHER_value(all, index);
        if (strcmp(SSL_CIPHER_standard_name(cipher), standard_name) == 0) return SSL_CIPHER_get_name(cipher);
    }
    return NULL;
}
