#ifndef QUORUM_TRUST_H
#define QUORUM_TRUST_H

#include "probe_tls.h"
#include "quorum_openssl.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

// Indexes into OpenSSL's stacks are of type int, because an absent stack has -1 entries.
struct quorum_trust {
    X509_STORE *store;
    STACK_OF(X509) *certificates;
};

#endif
