#ifndef QUORUM_CSHA256_SHIM_H
#define QUORUM_CSHA256_SHIM_H

#if !__has_include(<openssl/sha.h>)
#error "A library is missing. On Debian and Ubuntu: apt install libssl-dev"
#endif
// OpenSSL 3 deprecates SHA256_Init in favour of EVP. But EVP sets the library up and reads its configuration file, whereas these functions
// only compute, so a pure module can call them.
#define OPENSSL_SUPPRESS_DEPRECATED
#include <openssl/sha.h>

#endif
