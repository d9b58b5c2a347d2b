#ifndef QUORUM_CMALLOC_SHIM_H
#define QUORUM_CMALLOC_SHIM_H

// Swift's module Glibc lacks this header.
#include <malloc.h>

#endif
