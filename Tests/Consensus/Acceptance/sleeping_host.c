// Once the file "jumped" exists, the wall clock is two days ahead. With the file "slept", CLOCK_BOOTTIME is too, as after a suspend.
#define _GNU_SOURCE
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec *time) {
    int status = (int)syscall(SYS_clock_gettime, clock, time);
    if (status != 0 || (clock != CLOCK_REALTIME && clock != CLOCK_BOOTTIME)) return status;
    if (access("slept", F_OK) == 0 || (clock == CLOCK_REALTIME && access("jumped", F_OK) == 0)) time->tv_sec += 2 * 86400;
    return status;
}
