#ifndef QUORUM_SPAWN_H
#define QUORUM_SPAWN_H

#include <stddef.h>

/// Starts a process in a group of its own, so that a terminal's Ctrl-C reaches only the one who started it. Returns its ID, or -errno.
///
/// `texts` has `count` texts, each ended by a zero byte. The first `word_count` are the program's path and its arguments, and the others
/// are its variables as NAME=value. `input` becomes its standard input, or -1 for an empty one. Its output and errors are appended to `log`.
int quorum_spawn(const char *texts, size_t count, size_t word_count, int input, const char *log);

/// Opens an empty file that is only in memory, for a process's input or output. Returns its descriptor, or -1.
int quorum_memory_file(void);

#endif
