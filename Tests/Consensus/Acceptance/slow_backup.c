// The backup of a replaced history hangs while the file `disk-hangs` exists, for at most two minutes.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <string.h>
#include <unistd.h>

int rename(const char *from, const char *to) {
    for (int tenths = 0; tenths < 1200 && strstr(from, ".backup.new") && access("disk-hangs", F_OK) == 0; tenths++) usleep(100000);
    return ((int (*)(const char *, const char *))dlsym(RTLD_NEXT, "rename"))(from, to);
}
