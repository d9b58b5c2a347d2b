#ifndef PROCESS_START_H
#define PROCESS_START_H

#include <stdbool.h>

#define PROCESS_MINIMUM_THREADS 32

/// Whether the process can have that many threads now. It tries, because the limits that apply are many, and some are shared.
bool process_can_start_threads(void);

/// How many arguments the process was started with, the program's name included.
int process_argument_count(void);

/// The argument at an index below the count. It stays valid as long as the process lives.
const char *process_argument(int index);

#endif
