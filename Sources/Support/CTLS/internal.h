#ifndef QUORUM_TLS_INTERNAL_H
#define QUORUM_TLS_INTERNAL_H

#include "quorum_openssl.h"
#include "quorum_tls.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include <openssl/err.h>
#include <openssl/ssl.h>

typedef struct {
    uint8_t name[16], cipher[32], mac[32];
} ticket_key;

struct quorum_context {
    SSL_CTX *ssl;
    int role;
    bool accepts_any_certificate;
    STACK_OF(X509) *authorities;
    int64_t ticket_key_seconds;
    /// Guards the two fields below.
    pthread_mutex_t lock;
    ticket_key ticket_key;
    int64_t ticket_key_expiry;
};

struct quorum_session {
    SSL *ssl;
    const uint8_t *input;
    size_t input_count;
    uint8_t *output;
    size_t output_count, output_capacity;
    enum { VERDICT_PENDING, VERDICT_ACCEPTED, VERDICT_REFUSED } verdict;
    unsigned long error;
    bool was_asked_for_certificate;
    unsigned protocol_count;
    uint8_t protocols[];
};

/// Reads the session's input and writes its output.
BIO *quorum_session_new_bio(quorum_session *session);

int quorum_use_ticket_key(SSL *ssl, uint8_t *name, uint8_t *iv, EVP_CIPHER_CTX *cipher, EVP_MAC_CTX *mac, int is_issuing);

/// Records in the session, and so in all its tickets, when the first certificate of the client's verified path expires.
bool quorum_limit_tickets(SSL *ssl, const STACK_OF(X509) *path);
SSL_TICKET_RETURN quorum_check_ticket(SSL *ssl, SSL_SESSION *session, const uint8_t *name, size_t count, SSL_TICKET_STATUS status, void *);

/// Verifies a peer's chain by the context's CAs. A refusal's cause is the error of `check`.
bool quorum_verify_peer(const quorum_context *context, SSL *ssl, X509_STORE_CTX *check);

/// Threads may share it, and it is never freed. It is NULL, which means the default context, after a failure and beyond OpenSSL 3.0.
OSSL_LIB_CTX *quorum_lean_library(void);

#endif
