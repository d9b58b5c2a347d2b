// Whose certificates a context accepts.
#include "internal.h"

/// A request for a certificate has room for 64 KiB of names, and Java takes no message above 32 KiB.
enum { MAXIMUM_NAME_BYTES = 30000 };

/// A client with several certificates chooses by these names. With only some of them, it might withhold the right certificate.
static bool announce(SSL_CTX *ssl, const STACK_OF(X509) *authorities) {
    long bytes = 0;
    for (int index = 0; index < sk_X509_num(authorities); index++) {
        bytes += 2 + i2d_X509_NAME(X509_get_subject_name(sk_X509_value(authorities, index)), NULL);
    }
    for (int index = 0; bytes <= MAXIMUM_NAME_BYTES && index < sk_X509_num(authorities); index++) {
        if (!SSL_CTX_add_client_CA(ssl, sk_X509_value(authorities, index))) return false;
    }
    return true;
}

bool quorum_context_trust(quorum_context *context, const uint8_t *pem, size_t count, bool trusts_intermediates) {
    quorum_openssl_begin();
    STACK_OF(X509) *certificates = quorum_openssl_read_certificates(pem, count);
    bool is_added = sk_X509_num(certificates) > 0;
    for (int index = 0; is_added && index < sk_X509_num(certificates); index++) {
        is_added = X509_STORE_add_cert(SSL_CTX_get_cert_store(context->ssl), sk_X509_value(certificates, index));
    }
    context->authorities = certificates;
    if (trusts_intermediates) X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(context->ssl), X509_V_FLAG_PARTIAL_CHAIN);
    return is_added && (context->role != QUORUM_ROLE_SERVER || announce(context->ssl, certificates));
}

static bool verify(SSL *ssl, X509_STORE_CTX *check) {
    return quorum_openssl_verify(check) == X509_V_OK && (!SSL_is_server(ssl) || quorum_limit_tickets(ssl, X509_STORE_CTX_get0_chain(check)));
}

static bool is_named_as_issuer(const X509 *ca, const STACK_OF(X509) *sent) {
    for (int index = 0; index < sk_X509_num(sent); index++) {
        if (X509_NAME_cmp(X509_get_subject_name(ca), X509_get_issuer_name(sk_X509_value(sent, index))) == 0) return true;
    }
    return false;
}

/// Repeats a check as if only this CA were trusted.
static bool verify_by(X509 *ca, SSL *ssl, X509_STORE_CTX *failed) {
    X509_STORE_CTX *check = X509_STORE_CTX_new();
    STACK_OF(X509) *trusted = sk_X509_new_null();
    bool is_ready = check != NULL && trusted != NULL && sk_X509_push(trusted, ca)
                    && X509_STORE_CTX_init(check, NULL, X509_STORE_CTX_get0_cert(failed), X509_STORE_CTX_get0_untrusted(failed))
                    && X509_VERIFY_PARAM_set1(X509_STORE_CTX_get0_param(check), X509_STORE_CTX_get0_param(failed));
    if (is_ready) X509_STORE_CTX_set0_trusted_stack(check, trusted);
    bool is_valid = is_ready && verify(ssl, check);
    X509_STORE_CTX_free(check);
    sk_X509_free(trusted);
    return is_valid;
}

bool quorum_verify_peer(const quorum_context *context, SSL *ssl, X509_STORE_CTX *check) {
    bool is_valid = verify(ssl, check);
    // Of several CAs with one name, OpenSSL tries only the first, unless key identifiers tell them apart.
    for (int index = 0; !is_valid && index < sk_X509_num(context->authorities); index++) {
        X509 *ca = sk_X509_value(context->authorities, index);
        is_valid = is_named_as_issuer(ca, X509_STORE_CTX_get0_untrusted(check)) && verify_by(ca, ssl, check);
    }
    if (!is_valid) return false;
    // The errors of a failed attempt would fail the handshake.
    X509_STORE_CTX_set_error(check, X509_V_OK);
    ERR_clear_error();
    return true;
}
