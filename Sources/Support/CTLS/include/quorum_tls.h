// TLS on bytes in memory. It knows no sockets, so it raises no SIGPIPE, and the end of a stream is the caller's matter.
#ifndef QUORUM_TLS_H
#define QUORUM_TLS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/// Versions, algorithms and certificates. Threads may share it once it is configured. It must outlive its sessions.
typedef struct quorum_context quorum_context;

enum { QUORUM_ROLE_SERVER, QUORUM_ROLE_CLIENT, QUORUM_ROLE_PROBER };

/// Versions are as on the wire.
quorum_context *quorum_context_new(int role, uint16_t minimum, uint16_t maximum, int64_t ticket_key_seconds);
void quorum_context_free(quorum_context *context);

enum { QUORUM_IDENTITY_SET, QUORUM_IDENTITY_NO_CERTIFICATE, QUORUM_IDENTITY_NO_KEY, QUORUM_IDENTITY_FOREIGN_KEY, QUORUM_IDENTITY_REFUSED };

/// Both are PEM. Returns one of the values above.
int quorum_context_set_identity(quorum_context *context, const uint8_t *chain, size_t chain_count, const uint8_t *key, size_t key_count);
/// Call it at most once.
bool quorum_context_trust(quorum_context *context, const uint8_t *pem, size_t count, bool trusts_intermediates);
void quorum_context_ask_for_certificate(quorum_context *context, bool is_required, bool is_verified);
/// Both take OpenSSL's names, joined by colons.
bool quorum_context_set_ciphers(quorum_context *context, const char *names);
bool quorum_context_set_curves(quorum_context *context, const char *names);

/// OpenSSL's name for one of IANA's; NULL unless the context has that cipher.
const char *quorum_context_find_cipher(const quorum_context *context, const char *standard_name);

typedef struct quorum_session quorum_session;

/// An empty name sends no SNI. The protocols are in ALPN's wire format. NULL when either is invalid.
quorum_session *quorum_session_new(const quorum_context *context, const char *name, const uint8_t *protocols, size_t count);
void quorum_session_free(quorum_session *session);

/// Lends bytes from the peer until the next call of this function.
void quorum_session_lend(quorum_session *session, const void *bytes, size_t count);
/// How many of the lent bytes were not read.
size_t quorum_session_unread(const quorum_session *session);
/// The bytes for the peer, valid until the next call.
const uint8_t *quorum_session_output(const quorum_session *session, size_t *count);
void quorum_session_clear_output(quorum_session *session);

enum {
    QUORUM_SESSION_NEEDS_INPUT = -1,
    /// A prober has the server's chain. Go on after quorum_session_judge.
    QUORUM_SESSION_NEEDS_VERDICT = -2,
    QUORUM_SESSION_CLOSED = -3,
    QUORUM_SESSION_FAILED = -4,
};

/// These three return a positive number, which for reading counts bytes, or one of the values above. Writing takes all bytes or none.
int quorum_session_handshake(quorum_session *session);
int quorum_session_read(quorum_session *session, void *bytes, int count);
int quorum_session_write(quorum_session *session, const void *bytes, size_t count);
void quorum_session_judge(quorum_session *session, bool is_accepted);
void quorum_session_shut_down(quorum_session *session);

enum {
    QUORUM_CAUSE_OTHER = -1,
    QUORUM_CAUSE_UNTRUSTED_CERTIFICATE = -2,
    QUORUM_CAUSE_MISSING_CERTIFICATE = -3,
    QUORUM_CAUSE_MALFORMED_CERTIFICATE = -4,
    QUORUM_CAUSE_KEY_USAGE = -5,
    QUORUM_CAUSE_NOT_TLS = -6,
    QUORUM_CAUSE_UNSUPPORTED_VERSION = -7,
    QUORUM_CAUSE_RENEGOTIATION = -8,
    QUORUM_CAUSE_CERTIFICATE_NOT_YET_VALID = -9,
};

/// Why it failed: one of the values above, or the number of the peer's alert.
int quorum_session_cause(const quorum_session *session);
/// The same in the library's words, which differ between its versions.
const char *quorum_session_error(const quorum_session *session);

/// Whether only a part of the latest record has arrived.
bool quorum_session_is_inside_record(const quorum_session *session);
bool quorum_session_was_asked_for_certificate(const quorum_session *session);
uint16_t quorum_session_version(const quorum_session *session);
/// IANA's name.
const char *quorum_session_cipher(const quorum_session *session);
const uint8_t *quorum_session_protocol(const quorum_session *session, unsigned *count);

/// Both write DER, unless `der` is NULL, and return its size. A server's chain is one certificate after the other.
size_t quorum_session_peer_certificate(const quorum_session *session, uint8_t *der);
size_t quorum_session_server_chain(const quorum_session *session, uint8_t *der);

#endif
