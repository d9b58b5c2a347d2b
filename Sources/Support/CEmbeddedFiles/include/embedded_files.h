#ifndef QUORUM_EMBEDDED_FILES_H
#define QUORUM_EMBEDDED_FILES_H

#include <stddef.h>

/// The bytes of the file with this base name, and their number in `count`; NULL when there is none. They are never freed.
const unsigned char *quorum_embedded_file(const char *name, size_t *count);

#endif
