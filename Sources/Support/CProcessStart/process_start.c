#include "process_start.h"

#include <errno.h>
#include <fcntl.h>
#include <malloc.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

static int argument_count;
static char **arguments;

/// Keeps the numbers 0, 1 and 2 from being given to a file or a socket when the process was started without them: log lines would go
/// there. Each is opened in the wrong direction, so that using it fails, as it would if it were closed.
static void hold_standard_descriptors(void) {
    for (int descriptor = 0; descriptor <= 2; descriptor++) {
        if (fcntl(descriptor, F_GETFD) != -1 || errno != EBADF) continue;
        // The lowest free number is always this one. Without /dev, the root folder does: it cannot be written either.
        if (open("/dev/null", descriptor == 0 ? O_WRONLY : O_RDONLY) == -1) open("/", O_RDONLY | O_DIRECTORY);
    }
}

/// By default glibc keeps the freed buffers of snapshots, lists and scrapes, in up to eight arenas per CPU. That doubles the resident
/// memory of a node with thousands of targets.
static void return_large_buffers(void) {
    mallopt(M_MMAP_THRESHOLD, 256 * 1024);
    mallopt(M_TRIM_THRESHOLD, 1024 * 1024);
    long cpus = sysconf(_SC_NPROCESSORS_ONLN);
    if (getenv("MALLOC_ARENA_MAX") == NULL) mallopt(M_ARENA_MAX, cpus < 2 ? 2 : cpus > 8 ? 8 : (int)cpus);
}

/// The arena of a further thread grows by one page for each system call, and the main arena in large steps. A command that reads a long
/// list works on a further thread, and has no other with which it would compete for the arena.
static void use_main_arena(const char *command) {
    if (strcmp(command, "check-config") == 0 || strcmp(command, "watch") == 0) mallopt(M_ARENA_MAX, 1);
}

/// Runs before main, and before any library of this program opens a file. The C library hands over the arguments.
__attribute__((constructor(101))) static void process_started(int count, char **values) {
    hold_standard_descriptors();
    return_large_buffers();
    if (count > 1) use_main_arena(values[1]);
    argument_count = count;
    arguments = values;
}

/// Takes the place of the C library's function, whose only caller is Dispatch. Dispatch tries to raise the priority of its threads, and
/// reports in the system's log that a process without privileges may not. LIBDISPATCH_LOG=NO would hide its real errors too.
int setpriority(__priority_which_t which, id_t who, int priority) {
    syscall(SYS_setpriority, which, who, priority);
    return 0;
}

int process_argument_count(void) { return argument_count; }

const char *process_argument(int index) { return arguments[index]; }
