#include "probes.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

// The TLS library that the program contains already.
#include <CNIOBoringSSL_err.h>
#include <CNIOBoringSSL_ssl.h>
#include <CNIOBoringSSL_x509.h>
#include <CNIOBoringSSL_x509v3.h>

struct quorum_tls_authorities {
    SSL_CTX *context;
};

struct quorum_tls {
    SSL *ssl;
    int64_t certificate_end;
    /// Whether the server's certificate was not accepted.
    int is_refused;
};

/// The library's own list, and those that other clients accept too. Without them a healthy server with such a key would seem to be down.
static const uint16_t signatures[] = {
    SSL_SIGN_ECDSA_SECP256R1_SHA256, SSL_SIGN_RSA_PSS_RSAE_SHA256, SSL_SIGN_RSA_PKCS1_SHA256,
    SSL_SIGN_ECDSA_SECP384R1_SHA384, SSL_SIGN_RSA_PSS_RSAE_SHA384, SSL_SIGN_RSA_PKCS1_SHA384,
    SSL_SIGN_ECDSA_SECP521R1_SHA512, SSL_SIGN_RSA_PSS_RSAE_SHA512, SSL_SIGN_RSA_PKCS1_SHA512,
    SSL_SIGN_ED25519, SSL_SIGN_RSA_PKCS1_SHA1,
};

/// Where the distributions keep their authorities.
static const char *const usual_files[] = {
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/ca-bundle.pem",
    "/etc/ssl/cert.pem",
};

/// Notes the end of the server's own certificate, and leaves the judgement as it is.
static int check_certificate(int is_valid, X509_STORE_CTX *store) {
    SSL *ssl = X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx());
    quorum_tls *tls = ssl == NULL ? NULL : SSL_get_app_data(ssl);
    X509 *certificate = X509_STORE_CTX_get0_cert(store);
    int64_t end = 0;
    if (tls != NULL && certificate != NULL && ASN1_TIME_to_posix(X509_get0_notAfter(certificate), &end)) tls->certificate_end = end;
    if (tls != NULL && !is_valid) tls->is_refused = 1;
    return is_valid;
}

quorum_tls_authorities *quorum_tls_authorities_read(const char *file) {
    SSL_CTX *context = SSL_CTX_new(TLS_client_method());
    if (context == NULL) return NULL;
    if (file == NULL) file = getenv("SSL_CERT_FILE");
    for (size_t index = 0; file == NULL && index < sizeof usual_files / sizeof *usual_files; index++) {
        if (access(usual_files[index], R_OK) == 0) file = usual_files[index];
    }
    quorum_tls_authorities *authorities = NULL;
    if (file != NULL && SSL_CTX_load_verify_locations(context, file, NULL) == 1) authorities = malloc(sizeof *authorities);
    ERR_clear_error();
    if (authorities == NULL) {
        SSL_CTX_free(context);
        return NULL;
    }
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER, check_certificate);
    // An installed certificate is trusted also when it is not at the end of its chain, as in curl.
    X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(context), X509_V_FLAG_PARTIAL_CHAIN);
    SSL_CTX_set_verify_algorithm_prefs(context, signatures, sizeof signatures / sizeof *signatures);
    SSL_CTX_set1_groups_list(context, "X25519:P-256:P-384:P-521");
    SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
    authorities->context = context;
    return authorities;
}

void quorum_tls_authorities_free(quorum_tls_authorities *authorities) {
    if (authorities == NULL) return;
    SSL_CTX_free(authorities->context);
    free(authorities);
}

quorum_tls *quorum_tls_open(quorum_tls_authorities *authorities, int socket, const char *host, int is_address) {
    quorum_tls *tls = calloc(1, sizeof *tls);
    if (tls == NULL) return NULL;
    tls->ssl = SSL_new(authorities->context);
    int is_ready = tls->ssl != NULL && SSL_set_app_data(tls->ssl, tls) == 1 && SSL_set_fd(tls->ssl, socket) == 1;
    if (is_ready) {
        X509_VERIFY_PARAM *parameters = SSL_get0_param(tls->ssl);
        is_ready = is_address ? X509_VERIFY_PARAM_set1_ip_asc(parameters, host) == 1
                              : X509_VERIFY_PARAM_set1_host(parameters, host, strlen(host)) == 1
                                    && SSL_set_tlsext_host_name(tls->ssl, host) == 1;
    }
    if (!is_ready) {
        quorum_tls_close(tls);
        ERR_clear_error();
        return NULL;
    }
    SSL_set_connect_state(tls->ssl);
    return tls;
}

/// Turns the outcome of a call into one of the named results.
static int result(const quorum_tls *tls, int outcome) {
    int error = SSL_get_error(tls->ssl, outcome);
    ERR_clear_error();
    switch (error) {
    case SSL_ERROR_WANT_READ:
    case SSL_ERROR_WANT_WRITE: return QUORUM_TLS_WAITS;
    case SSL_ERROR_SYSCALL:
    case SSL_ERROR_ZERO_RETURN: return QUORUM_TLS_CLOSED;
    // Perhaps the port has no TLS, or the server wants a certificate of its client.
    default: return tls->is_refused ? QUORUM_TLS_REFUSED : QUORUM_TLS_CLOSED;
    }
}

int quorum_tls_shake_hands(quorum_tls *tls) {
    int outcome = SSL_do_handshake(tls->ssl);
    return outcome == 1 ? 0 : result(tls, outcome);
}

int quorum_tls_write(quorum_tls *tls, const void *bytes, int count) {
    int outcome = SSL_write(tls->ssl, bytes, count);
    return outcome > 0 ? outcome : result(tls, outcome);
}

int quorum_tls_read(quorum_tls *tls, void *bytes, int count) {
    int outcome = SSL_read(tls->ssl, bytes, count);
    return outcome > 0 ? outcome : result(tls, outcome);
}

int64_t quorum_tls_certificate_end(const quorum_tls *tls) { return tls->certificate_end; }

void quorum_tls_close(quorum_tls *tls) {
    if (tls == NULL) return;
    SSL_free(tls->ssl);
    free(tls);
}
