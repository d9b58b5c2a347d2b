#include "probes.h"

#include <sys/epoll.h>
#include <sys/eventfd.h>

int quorum_epoll_open(void) { return epoll_create1(EPOLL_CLOEXEC); }

int quorum_epoll_add(int epoll, int socket, uint64_t word) {
    struct epoll_event event = {.events = EPOLLIN, .data.u64 = word};
    return epoll_ctl(epoll, EPOLL_CTL_ADD, socket, &event);
}

int quorum_epoll_add_connection(int epoll, int socket, uint64_t word) {
    struct epoll_event event = {.events = EPOLLIN | EPOLLOUT | EPOLLET, .data.u64 = word};
    return epoll_ctl(epoll, EPOLL_CTL_ADD, socket, &event);
}

int quorum_epoll_wait(int epoll, quorum_event *events, int milliseconds) {
    struct epoll_event ready[QUORUM_EVENTS];
    int count = epoll_wait(epoll, ready, QUORUM_EVENTS, milliseconds);
    for (int index = 0; index < count; index++) {
        events[index].word = ready[index].data.u64;
        events[index].events = ready[index].events;
    }
    return count;
}

int quorum_bell_open(void) { return eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC); }

void quorum_bell_ring(int bell) { eventfd_write(bell, 1); }

void quorum_bell_silence(int bell) {
    eventfd_t count;
    eventfd_read(bell, &count);
}
