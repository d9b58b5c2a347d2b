#ifndef QUORUM_CNGHTTP2_SHIM_H
#define QUORUM_CNGHTTP2_SHIM_H

#if !__has_include(<nghttp2/nghttp2.h>)
#error "A library is missing. On Debian and Ubuntu: apt install libnghttp2-dev"
#endif
#include <nghttp2/nghttp2.h>

#endif
