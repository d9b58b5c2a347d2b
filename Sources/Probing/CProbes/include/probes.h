#ifndef QUORUM_PROBES_H
#define QUORUM_PROBES_H

// Includes none of the system's headers about sockets: Swift would take their types for types of this module.
#include <stdint.h>

/// A socket that is ready, by the word that it was registered with.
typedef struct {
    uint64_t word;
    uint32_t events;
} quorum_event;

/// The most events that one call takes.
enum { QUORUM_EVENTS = 1024 };

/// A new list of sockets to wait for, or -1.
int quorum_epoll_open(void);
/// Adds a socket that is read; 0, or -1 with errno.
int quorum_epoll_add(int epoll, int socket, uint64_t word);
/// Adds a socket that is read and written, and reported once each time that it becomes ready.
int quorum_epoll_add_connection(int epoll, int socket, uint64_t word);
/// There is room for QUORUM_EVENTS events.
int quorum_epoll_wait(int epoll, quorum_event *events, int milliseconds);

/// A descriptor that becomes readable when it is rung, or -1.
int quorum_bell_open(void);
void quorum_bell_ring(int bell);
void quorum_bell_silence(int bell);

/// Looks names up by c-ares: many at once, and without threads.
typedef struct quorum_resolver quorum_resolver;

typedef struct {
    /// In the order of the network; an IPv4 address is in the first four bytes.
    uint64_t bytes[2];
    /// Of a link-local address.
    uint32_t scope;
    int32_t is_ipv6;
    /// For so long the address holds; 0 when it comes from the hosts file.
    int32_t seconds;
} quorum_address;

/// The most addresses that one answer hands over.
enum { QUORUM_ADDRESSES = 16 };

/// How a lookup ended.
enum { QUORUM_NAME_FOUND = 0, QUORUM_NAME_UNKNOWN = 1, QUORUM_NAME_UNANSWERED = 2 };

typedef void (*quorum_answer)(void *context, int result, const quorum_address *addresses, int count);

/// Its sockets are added to the list, with the given lower half of the word and their numbers as the upper half.
/// The server is `address:port`, or NULL for those of the system. NULL when memory is short.
quorum_resolver *quorum_resolver_open(int epoll, uint32_t word, const char *server);
/// Calls back exactly once, perhaps before it returns.
void quorum_resolver_find(quorum_resolver *resolver, const char *host, quorum_answer answer, void *context);
/// One of its sockets is ready; -1 when only time has passed.
void quorum_resolver_process(quorum_resolver *resolver, int socket, uint32_t events);
/// Ends the lookups under way, without an answer.
void quorum_resolver_close(quorum_resolver *resolver);

/// The authorities that TLS servers are checked against. Made once.
typedef struct quorum_tls_authorities quorum_tls_authorities;

/// The client's side of TLS on a connected, non-blocking socket.
typedef struct quorum_tls quorum_tls;

/// Reads the authorities in a file of PEM texts, or in the system's own when there is no file. NULL when there are none.
quorum_tls_authorities *quorum_tls_authorities_read(const char *file);
void quorum_tls_authorities_free(quorum_tls_authorities *authorities);

/// Begins TLS. The server must prove that it is the host, which is a name or a numeric address. NULL when no certificate can be for it.
quorum_tls *quorum_tls_open(quorum_tls_authorities *authorities, int socket, const char *host, int is_address);

/// Results below 0. Otherwise a count of bytes.
enum {
    /// Nothing more can be done before the socket is ready again.
    QUORUM_TLS_WAITS = -1,
    /// The connection has ended, or the other side does not speak TLS as expected.
    QUORUM_TLS_CLOSED = -2,
    /// The certificate is not valid for the host.
    QUORUM_TLS_REFUSED = -3,
};

/// Goes on with the handshake; 0 once it is done.
int quorum_tls_shake_hands(quorum_tls *tls);
int quorum_tls_write(quorum_tls *tls, const void *bytes, int count);
int quorum_tls_read(quorum_tls *tls, void *bytes, int count);

/// When the server's certificate ends, in seconds since 1970; 0 while it is not known. Known also when the certificate is refused.
int64_t quorum_tls_certificate_end(const quorum_tls *tls);

/// Frees it, and leaves the socket open.
void quorum_tls_close(quorum_tls *tls);

#endif
