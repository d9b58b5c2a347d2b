#ifndef PROCESS_START_H
#define PROCESS_START_H

/// How many arguments the process was started with, the program's name included.
int process_argument_count(void);

/// The argument at an index below the count. It stays valid as long as the process lives.
const char *process_argument(int index);

#endif
