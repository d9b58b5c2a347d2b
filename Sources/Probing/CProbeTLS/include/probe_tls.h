#ifndef QUORUM_PROBE_TLS_H
#define QUORUM_PROBE_TLS_H

// Reads and verifies the certificates that a target has sent.
#include <stddef.h>
#include <stdint.h>

/// Parsed CA certificates. Threads may share them.
typedef struct quorum_trust quorum_trust;

/// Skips malformed certificates. NULL when there is no other.
quorum_trust *quorum_trust_parse(const uint8_t *pem, size_t count);
void quorum_trust_free(quorum_trust *trust);

/// The server's certificates, parsed.
typedef struct quorum_chain quorum_chain;

/// Writes the 32 bytes of a SHA-256. Returns 0 when it cannot.
int quorum_chain_digest(const uint8_t *der, size_t count, uint8_t *digest);
/// Takes one certificate after the other. NULL when there is none, or a malformed one.
quorum_chain *quorum_chain_parse(const uint8_t *der, size_t count);
void quorum_chain_free(quorum_chain *chain);
/// The earliest expiry, in seconds since 1970.
int64_t quorum_chain_expiry(const quorum_chain *chain);

/// How long a path lasts, in seconds since 1970. All is 0 without a valid path.
typedef struct {
    int64_t expiry;
    /// When the first of its certificates warns by default, and when that one expires.
    int64_t warning_time, warned_expiry;
} quorum_term;

/// Of the first `count` certificates.
quorum_term quorum_chain_term(const quorum_chain *chain, int count);
/// Tries one path to a CA. Returns why it is invalid, or NULL and its term.
const char *quorum_chain_verify(quorum_chain *chain, quorum_trust *trust, quorum_term *term);
/// Tries all paths. Returns the term of the valid one that lasts longest, unless `known` lasts as long.
quorum_term quorum_chain_search(quorum_chain *chain, quorum_trust *trust, quorum_term known);
/// Whether the leaf is for this host. The common name can count only when it has no alternative names.
int quorum_chain_names(const quorum_chain *chain, const char *host, int is_address, int accepts_common_name);

enum { QUORUM_FIELD_SUBJECT, QUORUM_FIELD_ISSUER, QUORUM_FIELD_DNS_NAME, QUORUM_FIELD_SERIAL, QUORUM_FIELD_FINGERPRINT };

/// The OID is empty except for the attributes of subject and issuer.
typedef void (*quorum_field_visitor)(void *context, int field, const char *oid, const uint8_t *bytes, size_t count);
void quorum_chain_visit_leaf(const quorum_chain *chain, quorum_field_visitor visit, void *context);

/// Writes the 20 bytes of a SHA-1. Returns 0 when it cannot.
int quorum_sha1(const uint8_t *bytes, size_t count, uint8_t *digest);

#endif
