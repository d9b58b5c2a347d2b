#ifndef QUORUM_CCRYPT_SHIM_H
#define QUORUM_CCRYPT_SHIM_H

#if !__has_include(<crypt.h>)
#error "A library is missing. On Debian and Ubuntu: apt install libcrypt-dev"
#endif
#include <crypt.h>

#endif
