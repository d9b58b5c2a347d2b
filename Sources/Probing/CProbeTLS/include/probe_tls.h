#ifndef QUORUM_PROBE_TLS_H
#define QUORUM_PROBE_TLS_H

// A TLS client on the BoringSSL inside swift-nio-ssl. It works on bytes in memory, and knows no sockets.
#include <stddef.h>
#include <stdint.h>

/// Parsed CA certificates. Threads may share them.
typedef struct quorum_trust quorum_trust;

/// Both return NULL when there is no certificate.
quorum_trust *quorum_trust_parse(const uint8_t *pem, size_t count);
/// NULL stands for SSL_CERT_FILE, or else the distribution's bundle.
quorum_trust *quorum_trust_read(const char *file);
void quorum_trust_free(quorum_trust *trust);

/// Versions, algorithms and the client certificate. Threads may share it.
typedef struct quorum_client quorum_client;

/// Versions are as on the wire. Certificate and key are PEM, or both empty. NULL when they cannot be used.
quorum_client *quorum_client_new(
    uint16_t minimum, uint16_t maximum, const uint8_t *certificate, size_t certificate_count, const uint8_t *key, size_t key_count);
void quorum_client_free(quorum_client *client);

typedef struct quorum_session quorum_session;

enum {
    QUORUM_SESSION_NEEDS_INPUT = -1,
    /// The server's chain is there. Go on after quorum_session_judge.
    QUORUM_SESSION_NEEDS_VERDICT = -2,
    QUORUM_SESSION_CLOSED = -3,
    QUORUM_SESSION_FAILED = -4,
};

/// An empty name sends no SNI. The protocols are in ALPN's wire format. NULL when either is invalid.
quorum_session *quorum_session_new(quorum_client *client, const char *name, const uint8_t *protocols, size_t count);
void quorum_session_free(quorum_session *session);

/// Lends bytes from the server until the next call of this function.
void quorum_session_lend(quorum_session *session, const void *bytes, size_t count);
/// How many of the lent bytes were not read.
size_t quorum_session_unread(const quorum_session *session);
/// The bytes for the server, valid until the next call.
const uint8_t *quorum_session_output(quorum_session *session, size_t *count);
void quorum_session_clear_output(quorum_session *session);

/// These return a positive number, which for the last two counts bytes, or one of the values above.
int quorum_session_handshake(quorum_session *session);
int quorum_session_read(quorum_session *session, void *bytes, int count);
int quorum_session_write(quorum_session *session, const void *bytes, int count);
void quorum_session_judge(quorum_session *session, int is_accepted);
void quorum_session_shut_down(quorum_session *session);

/// The library's name of the first error, such as WRONG_VERSION_NUMBER.
const char *quorum_session_error(const quorum_session *session);
int quorum_session_was_asked_for_certificate(const quorum_session *session);
uint16_t quorum_session_version(const quorum_session *session);
uint16_t quorum_session_cipher(const quorum_session *session);
const uint8_t *quorum_session_protocol(const quorum_session *session, unsigned *count);
const char *quorum_cipher_name(uint16_t cipher);

/// The server's certificates, parsed.
typedef struct quorum_chain quorum_chain;

/// Writes the 32 bytes of a SHA-256 over the whole chain, without parsing it.
void quorum_chain_digest(const quorum_session *session, uint8_t *digest);
/// NULL when a certificate is malformed.
quorum_chain *quorum_chain_parse(const quorum_session *session);
void quorum_chain_free(quorum_chain *chain);
/// The earliest expiry, in seconds since 1970.
int64_t quorum_chain_expiry(const quorum_chain *chain);
int64_t quorum_chain_leaf_expiry(const quorum_chain *chain);
/// Tries one path to a CA. Returns why it is invalid, or NULL and its earliest expiry.
const char *quorum_chain_verify(quorum_chain *chain, quorum_trust *trust, int64_t *expiry);
/// Tries all paths. Returns the earliest expiry in the valid one that lasts longest, or 0.
int64_t quorum_chain_search(quorum_chain *chain, quorum_trust *trust);
/// Whether the leaf is for this host, by BoringSSL's rules.
int quorum_chain_names(const quorum_chain *chain, const char *host, int is_address, int accepts_common_name);

enum { QUORUM_FIELD_SUBJECT, QUORUM_FIELD_ISSUER, QUORUM_FIELD_DNS_NAME, QUORUM_FIELD_SERIAL, QUORUM_FIELD_FINGERPRINT };

/// The OID is empty except for the attributes of subject and issuer.
typedef void (*quorum_field_visitor)(void *context, int field, const char *oid, const uint8_t *bytes, size_t count);
void quorum_chain_visit_leaf(const quorum_chain *chain, quorum_field_visitor visit, void *context);

#endif
