#define _GNU_SOURCE
#include "process_start.h"

#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>
#include <stdatomic.h>
#include <time.h>
#include <unistd.h>

typedef int (*thread_creator)(pthread_t *, const pthread_attr_t *, void *(*)(void *), void *);

static const char shortage[] = "quorum-exporter cannot start a thread. Raise the limit of threads: TasksMax in systemd, "
                               "--pids-limit of a container, or ulimit -u. Too low a ulimit -v has the same effect.\n";

/// At most once a minute, and not through the logger, which needs a thread.
static void report_shortage(void) {
    static atomic_long next_report;
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    long due = atomic_load(&next_report);
    if (now.tv_sec < due || !atomic_compare_exchange_strong(&next_report, &due, now.tv_sec + 60)) return;
    (void)!write(STDERR_FILENO, shortage, sizeof shortage - 1);
}

/// Wraps the C library's function, because Dispatch waits for a thread in silence, and for as long as it takes.
int pthread_create(pthread_t *thread, const pthread_attr_t *attributes, void *(*body)(void *), void *argument) {
    thread_creator create = (thread_creator)dlsym(RTLD_NEXT, "pthread_create");
    int error = create == NULL ? ENOSYS : create(thread, attributes, body, argument);
    if (error == EAGAIN) report_shortage();
    return error;
}

static void *pass(void *gate) {
    pthread_mutex_lock(gate);
    pthread_mutex_unlock(gate);
    return NULL;
}

bool process_can_start_threads(void) {
    pthread_t threads[PROCESS_MINIMUM_THREADS];
    pthread_mutex_t gate = PTHREAD_MUTEX_INITIALIZER;
    pthread_mutex_lock(&gate);
    int started = 0;
    // The caller is one of them.
    while (started < PROCESS_MINIMUM_THREADS - 1 && pthread_create(&threads[started], NULL, pass, &gate) == 0) started++;
    pthread_mutex_unlock(&gate);
    for (int index = 0; index < started; index++) pthread_join(threads[index], NULL);
    return started == PROCESS_MINIMUM_THREADS - 1;
}
