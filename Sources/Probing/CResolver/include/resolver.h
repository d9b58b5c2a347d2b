#ifndef QUORUM_RESOLVER_H
#define QUORUM_RESOLVER_H

// Includes no socket headers, because Swift would take their types for types of this module.
#include <stdint.h>

/// A c-ares channel to one name server. It retransmits with a growing timeout, and repeats a truncated query over TCP.
typedef struct quorum_channel quorum_channel;

enum { QUORUM_REPLY_MESSAGE, QUORUM_REPLY_NO_NAME, QUORUM_REPLY_NONE };

/// Says what to wait for on a socket. Both are 0 before it is closed.
typedef void (*quorum_watch)(void *context, int socket, int is_read, int is_written);
/// Reports a new socket and its type, before it connects. Return 0.
typedef int (*quorum_opened)(int socket, int type, void *context);
typedef void (*quorum_reply)(void *context, int status, int timeouts, unsigned char *message, int size);

/// The server is an address with an optional port. NULL if c-ares rejects it.
quorum_channel *quorum_channel_open(
    const char *server, int uses_tcp, int milliseconds, int tries, quorum_opened opened, quorum_watch watch, void *context);
/// Calls back exactly once, perhaps before it returns.
void quorum_channel_query(quorum_channel *channel, const char *name, uint16_t type, quorum_reply reply, void *context);
/// Handles ready sockets (-1 for none) and timeouts.
void quorum_channel_process(quorum_channel *channel, int readable, int writable);
/// Fails the queries in flight.
void quorum_channel_close(quorum_channel *channel);

/// The QUORUM_REPLY_ value for a reply's status.
int quorum_reply_kind(int status);

#endif
