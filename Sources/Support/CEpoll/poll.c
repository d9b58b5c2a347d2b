#define _GNU_SOURCE
#include "quorum_poll.h"

#include <sched.h>
#include <signal.h>
#include <stddef.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>

_Static_assert((int)QUORUM_POLL_READ == (int)EPOLLIN && (int)QUORUM_POLL_WRITE == (int)EPOLLOUT, "epoll's values");
_Static_assert((int)QUORUM_POLL_ERROR == (int)EPOLLERR && (int)QUORUM_POLL_HANGUP == (int)(EPOLLHUP | EPOLLRDHUP), "epoll's values");

int quorum_poll_open(void) { return epoll_create1(EPOLL_CLOEXEC); }

int quorum_poll_set(int poll, int descriptor, int is_new, uint32_t events, int is_edge_triggered, uint64_t word) {
    struct epoll_event event = {.events = events | (is_edge_triggered ? EPOLLET : 0), .data.u64 = word};
    return epoll_ctl(poll, is_new ? EPOLL_CTL_ADD : EPOLL_CTL_MOD, descriptor, &event);
}

int quorum_poll_remove(int poll, int descriptor) { return epoll_ctl(poll, EPOLL_CTL_DEL, descriptor, NULL); }

int quorum_poll_wait(int poll, quorum_poll_event *events, int milliseconds) {
    struct epoll_event ready[QUORUM_POLL_EVENTS];
    int count = epoll_wait(poll, ready, QUORUM_POLL_EVENTS, milliseconds);
    for (int index = 0; index < count; index++) {
        events[index].word = ready[index].data.u64;
        events[index].events = ready[index].events;
    }
    return count;
}

int quorum_wakeup_open(void) { return eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC); }

void quorum_wakeup_signal(int wakeup) { eventfd_write(wakeup, 1); }

int quorum_cpu_count(void) {
    cpu_set_t set;
    return sched_getaffinity(0, sizeof set, &set) == 0 ? CPU_COUNT(&set) : 1;
}

void quorum_thread_prepare(const char *name) {
    // Swift's backtracer pauses the other threads with SIGPROF.
    static const int kept[] = {SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGPROF, SIGSEGV, SIGSYS, SIGTRAP};
    sigset_t blocked;
    sigfillset(&blocked);
    for (size_t index = 0; index < sizeof kept / sizeof *kept; index++) sigdelset(&blocked, kept[index]);
    pthread_sigmask(SIG_BLOCK, &blocked, NULL);
    prctl(PR_SET_NAME, name);
}
