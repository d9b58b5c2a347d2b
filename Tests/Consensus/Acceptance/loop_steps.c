// Prints the CPU time of each step of Raft's loop that takes 5 ms or more.
#define _GNU_SOURCE
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <time.h>

static long milliseconds(void) {
    struct timespec time;
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

int epoll_wait(int poll, struct epoll_event *events, int capacity, int timeout) {
    static _Thread_local long before;
    long now = milliseconds();
    char name[16] = "";
    if (now - before >= 5 && prctl(PR_GET_NAME, name) == 0 && strstr(name, "consensus")) dprintf(2, "loop step: %ld ms\n", now - before);
    before = now;
    return epoll_pwait(poll, events, capacity, timeout, NULL);
}
