// How long a session ticket holds: until its key is replaced, or a certificate of its client expires.
//
// OpenSSL would keep one key as long as the process runs, and that key could decrypt all recorded TLS 1.2.
#include "internal.h"

#include <time.h>

#include <openssl/core_names.h>
#include <openssl/rand.h>

static bool copy_current_key(quorum_context *context, ticket_key *key) {
    struct timespec now = {0, 0};
    clock_gettime(CLOCK_BOOTTIME, &now);
    pthread_mutex_lock(&context->lock);
    bool is_current = now.tv_sec < context->ticket_key_expiry;
    if (!is_current && RAND_priv_bytes((uint8_t *)&context->ticket_key, sizeof context->ticket_key) == 1) {
        context->ticket_key_expiry = now.tv_sec + context->ticket_key_seconds;
        is_current = true;
    }
    *key = context->ticket_key;
    pthread_mutex_unlock(&context->lock);
    return is_current;
}

int quorum_use_ticket_key(SSL *ssl, uint8_t *name, uint8_t *iv, EVP_CIPHER_CTX *cipher, EVP_MAC_CTX *mac, int is_issuing) {
    enum { NO_TICKET, USED, USED_AND_RENEWED };
    ticket_key key;
    OSSL_PARAM parameters[] = {
        OSSL_PARAM_construct_octet_string(OSSL_MAC_PARAM_KEY, key.mac, sizeof key.mac),
        OSSL_PARAM_construct_utf8_string(OSSL_MAC_PARAM_DIGEST, "SHA256", 0),
        OSSL_PARAM_construct_end(),
    };
    bool is_used = copy_current_key(SSL_CTX_get_app_data(SSL_get_SSL_CTX(ssl)), &key)
                   && (is_issuing ? RAND_bytes(iv, EVP_MAX_IV_LENGTH) == 1 : memcmp(name, key.name, sizeof key.name) == 0)
                   && EVP_CipherInit_ex(cipher, EVP_aes_256_cbc(), NULL, key.cipher, iv, is_issuing)
                   && EVP_MAC_CTX_set_params(mac, parameters);
    if (is_used && is_issuing) memcpy(name, key.name, sizeof key.name);
    OPENSSL_cleanse(&key, sizeof key);
    // Clients use a ticket of TLS 1.3 only once.
    return !is_used ? NO_TICKET : !is_issuing && SSL_version(ssl) == TLS1_3_VERSION ? USED_AND_RENEWED : USED;
}

bool quorum_limit_tickets(SSL *ssl, const STACK_OF(X509) *path) {
    int64_t expiry = quorum_openssl_earliest_expiry(path);
    return SSL_SESSION_set1_ticket_appdata(SSL_get_session(ssl), &expiry, sizeof expiry);
}

static bool has_expired(SSL_SESSION *session) {
    void *recorded = NULL;
    size_t count = 0;
    int64_t expiry = 0;
    if (SSL_SESSION_get0_ticket_appdata(session, &recorded, &count) && count == sizeof expiry) memcpy(&expiry, recorded, count);
    return time(NULL) >= expiry;
}

/// A resumption verifies nothing. Ignoring the ticket leads to a full handshake, in which the client may show a renewed certificate.
SSL_TICKET_RETURN quorum_check_ticket(
    SSL *ssl, SSL_SESSION *session, const uint8_t *name, size_t count, SSL_TICKET_STATUS status, void *argument) {
    (void)ssl, (void)name, (void)count;
    const quorum_context *context = argument;
    if (status != SSL_TICKET_SUCCESS && status != SSL_TICKET_SUCCESS_RENEW) return SSL_TICKET_RETURN_IGNORE_RENEW;
    bool was_verified = !context->accepts_any_certificate && SSL_SESSION_get0_peer(session) != NULL;
    if (was_verified && has_expired(session)) return SSL_TICKET_RETURN_IGNORE_RENEW;
    return status == SSL_TICKET_SUCCESS ? SSL_TICKET_RETURN_USE : SSL_TICKET_RETURN_USE_RENEW;
}
