#define _GNU_SOURCE
#include "quorum_sockets.h"

#include <sys/socket.h>

int quorum_accept(int listener, void *address) {
    socklen_t length = sizeof(struct sockaddr_storage);
    return accept4(listener, (struct sockaddr *)address, &length, SOCK_NONBLOCK | SOCK_CLOEXEC);
}
