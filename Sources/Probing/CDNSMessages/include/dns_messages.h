#ifndef QUORUM_DNS_MESSAGES_H
#define QUORUM_DNS_MESSAGES_H

// DNS messages through glibc's libresolv, because c-ares before 1.22 cannot list the records of a message.
#include <stdint.h>

/// A resource record. `name` and `data` are offsets in its message.
typedef struct {
    uint32_t ttl;
    /// 1 for answer, 2 for authority, 3 for additional.
    uint16_t section;
    uint16_t type, record_class, name, data, length;
} quorum_dns_record;

/// Lists a message's records in order. Returns their number, or -1 if the message is malformed or has more than `capacity`.
int quorum_dns_records(const uint8_t *message, int size, quorum_dns_record *records, int capacity);

/// The size of the `labels` buffers below.
enum { QUORUM_DNS_NAME = 256 };

/// Decompresses the name at an offset. Returns the number of bytes that it has there, or -1.
int quorum_dns_expand_name(const uint8_t *message, int size, int offset, uint8_t *labels);
/// Encodes a name given as in a zone file. Returns the number of bytes, or -1.
int quorum_dns_encode_name(const char *text, uint8_t *labels);
/// Returns the length of the text, or -1 if it does not fit.
int quorum_dns_base64(const uint8_t *bytes, int count, uint8_t *text, int capacity);

#endif
