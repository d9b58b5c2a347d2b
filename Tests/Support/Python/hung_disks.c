// While the file "hung" exists in the working directory, each use of a file outside /proc and /sys waits, as on a network share that hangs.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdarg.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <unistd.h>

static void wait_for(const char *path) {
    if (strncmp(path, "/proc/", 6) == 0 || strncmp(path, "/sys/", 5) == 0) return;
    // For at most ten minutes.
    for (int turn = 0; turn < 6000 && syscall(SYS_faccessat, AT_FDCWD, "hung", F_OK) == 0; turn++) usleep(100000);
}

#define HANGS(name, path, parameters, ...) \
    int name parameters { \
        wait_for(path); \
        return ((int(*) parameters)dlsym(RTLD_NEXT, #name))(__VA_ARGS__); \
    }

HANGS(stat, path, (const char *path, struct stat *found), path, found)
HANGS(lstat, path, (const char *path, struct stat *found), path, found)
HANGS(stat64, path, (const char *path, struct stat64 *found), path, found)
HANGS(statvfs, path, (const char *path, struct statvfs *found), path, found)
HANGS(access, path, (const char *path, int mode), path, mode)
HANGS(fsync, "", (int descriptor), descriptor)
HANGS(fdatasync, "", (int descriptor), descriptor)

int open(const char *path, int flags, ...) {
    va_list rest;
    va_start(rest, flags);
    int mode = flags & O_CREAT ? va_arg(rest, int) : 0;
    va_end(rest);
    wait_for(path);
    return (int)syscall(SYS_openat, AT_FDCWD, path, flags, mode);
}
