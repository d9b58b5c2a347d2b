#define _GNU_SOURCE
#include "quorum_spawn.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

/// No signal is blocked or ignored because the starter does so.
static void prepare(posix_spawnattr_t *attributes) {
    static const int reset[] = {SIGPIPE, SIGINT, SIGTERM, SIGHUP};
    sigset_t signals;
    sigemptyset(&signals);
    posix_spawnattr_init(attributes);
    posix_spawnattr_setsigmask(attributes, &signals);
    for (size_t index = 0; index < sizeof reset / sizeof *reset; index++) sigaddset(&signals, reset[index]);
    posix_spawnattr_setsigdefault(attributes, &signals);
    posix_spawnattr_setpgroup(attributes, 0);
    posix_spawnattr_setflags(attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETPGROUP);
}

int quorum_spawn(const char *texts, size_t count, size_t word_count, int input, const char *log) {
    // Two lists, each ended by NULL.
    char **lists = calloc(count + 2, sizeof *lists);
    if (lists == NULL) return -ENOMEM;
    for (size_t index = 0; index < count; index++, texts += strlen(texts) + 1) lists[index + (index >= word_count)] = (char *)texts;

    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    if (input >= 0) {
        posix_spawn_file_actions_adddup2(&actions, input, 0);
    } else {
        posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0);
    }
    posix_spawn_file_actions_addopen(&actions, 1, log, O_WRONLY | O_CREAT | O_APPEND, 0600);
    posix_spawn_file_actions_adddup2(&actions, 1, 2);
    // A library may open sockets without close-on-exec, and a child with a copy would hold their ports for as long as it lives.
    posix_spawn_file_actions_addclosefrom_np(&actions, 3);

    posix_spawnattr_t attributes;
    prepare(&attributes);
    pid_t pid = 0;
    int error = posix_spawn(&pid, lists[0], &actions, &attributes, lists, lists + word_count + 1);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&actions);
    free(lists);
    return error == 0 ? pid : -error;
}

int quorum_memory_file(void) { return memfd_create("quorum", MFD_CLOEXEC); }
