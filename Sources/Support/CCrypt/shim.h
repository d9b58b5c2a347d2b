#ifndef QUORUM_CCRYPT_SHIM_H
#define QUORUM_CCRYPT_SHIM_H

#include <crypt.h>

#endif
