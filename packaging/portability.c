// Replaces the few functions that would tie the released program to the distribution that built it. `link-flags` links it in.

#include <crypt.h>
#include <dlfcn.h>
#include <errno.h>
#include <math.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

// Foundation refers to these two, which have new symbol versions in glibc 2.35. `hypotl` does not.
double hypot(double x, double y) { return (double)hypotl(x, y); }

float hypotf(float x, float y) { return (float)hypotl(x, y); }

// The C++ runtime refers to this, which is new in glibc 2.36. Like glibc's, it cannot report a failure.
uint32_t arc4random(void) {
    uint32_t value;
    if (getentropy(&value, sizeof value) != 0) abort();
    return value;
}

static __typeof__(crypt_rn) *system_crypt_rn;

// libxcrypt is under the LGPL, so it stays a shared library. Its soname ends in 1 on Debian and in 2 on RHEL 9.
static void load_libcrypt(void) {
    static const char *const sonames[] = {"libcrypt.so.2", "libcrypt.so.1"};
    for (size_t i = 0; i < sizeof sonames / sizeof *sonames && system_crypt_rn == NULL; i++) {
        void *library = dlopen(sonames[i], RTLD_NOW | RTLD_LOCAL);
        if (library != NULL) system_crypt_rn = dlsym(library, "crypt_rn");
    }
    if (system_crypt_rn == NULL) fputs("Every password is refused, because libcrypt is missing. Install libxcrypt.\n", stderr);
}

char *crypt_rn(const char *phrase, const char *setting, void *data, int size) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, load_libcrypt);
    if (system_crypt_rn == NULL) {
        errno = ENOSYS;
        return NULL;
    }
    return system_crypt_rn(phrase, setting, data, size);
}
