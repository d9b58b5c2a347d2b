#ifndef QUORUM_SOCKETS_H
#define QUORUM_SOCKETS_H

// Swift's Glibc has no accept4.

/// Accepts a connection as a non-blocking socket that no child process inherits. Returns -1 and sets errno on failure.
///
/// `address` has room for a `sockaddr_storage`, and receives the client's address.
int quorum_accept(int listener, void *address);

#endif
