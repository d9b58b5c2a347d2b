#define _GNU_SOURCE
#include "spawn_actions.h"

#include <spawn.h>

int quorum_spawn_close_others(void *actions) { return posix_spawn_file_actions_addclosefrom_np(actions, 3); }
