#ifndef QUORUM_SPAWN_ACTIONS_H
#define QUORUM_SPAWN_ACTIONS_H

/// Makes a `posix_spawn_file_actions_t` close every descriptor above standard error. Swift's Glibc module lacks that call.
int quorum_spawn_close_others(void *actions);

#endif
