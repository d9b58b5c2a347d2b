#ifndef QUORUM_CNGHTTP2_SHIM_H
#define QUORUM_CNGHTTP2_SHIM_H

#include <nghttp2/nghttp2.h>

#endif
