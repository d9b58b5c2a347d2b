#ifndef QUORUM_POLL_H
#define QUORUM_POLL_H

// Swift's Glibc has neither epoll nor eventfd.
#include <stdint.h>

enum { QUORUM_POLL_READ = 0x1, QUORUM_POLL_WRITE = 0x4, QUORUM_POLL_ERROR = 0x8, QUORUM_POLL_HANGUP = 0x2010 };

/// The most events that one wait returns.
enum { QUORUM_POLL_EVENTS = 1024 };

typedef struct {
    uint64_t word;
    uint32_t events;
} quorum_poll_event;

/// These return -1 and set errno on failure.
int quorum_poll_open(void);
int quorum_poll_set(int poll, int descriptor, int is_new, uint32_t events, int is_edge_triggered, uint64_t word);
int quorum_poll_remove(int poll, int descriptor);
int quorum_poll_wait(int poll, quorum_poll_event *events, int milliseconds);

/// A descriptor that gives an edge-triggered event each time it is signalled.
int quorum_wakeup_open(void);
void quorum_wakeup_signal(int wakeup);

/// The CPUs on which this process may run; at least 1.
int quorum_cpu_count(void);

/// Names the calling thread, and leaves all signals to other threads, except those of its own crash.
void quorum_thread_prepare(const char *name);

#endif
