#ifndef QUORUM_SESSION_H
#define QUORUM_SESSION_H

#include "probe_tls.h"

#include <CNIOBoringSSL_err.h>
#include <CNIOBoringSSL_pem.h>
#include <CNIOBoringSSL_pool.h>
#include <CNIOBoringSSL_ssl.h>
#include <CNIOBoringSSL_x509.h>
#include <CNIOBoringSSL_x509v3.h>

struct quorum_trust {
    X509_STORE *store;
    STACK_OF(X509) *certificates;
};

struct quorum_session {
    SSL *ssl;
    const uint8_t *input;
    size_t input_count;
    enum ssl_verify_result_t verdict;
    uint32_t error;
    int was_asked_for_certificate;
};

#endif
