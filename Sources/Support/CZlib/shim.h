#ifndef QUORUM_CZLIB_SHIM_H
#define QUORUM_CZLIB_SHIM_H

#if !__has_include(<zlib.h>)
#error "A library is missing. On Debian and Ubuntu: apt install zlib1g-dev"
#endif
#include <zlib.h>

#endif
