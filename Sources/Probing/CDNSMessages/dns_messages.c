#include "dns_messages.h"

#include <arpa/nameser.h>
#include <resolv.h>

int quorum_dns_records(const uint8_t *message, int size, quorum_dns_record *records, int capacity) {
    if (size < NS_HFIXEDSZ || size > NS_MAXMSG) return -1;
    // Some servers refuse a query with a bare header that still counts the question.
    if (size == NS_HFIXEDSZ) return 0;
    // ns_initparse rejects bytes after the last record, which clients accept.
    int end = NS_HFIXEDSZ, next = 0;
    for (ns_sect section = ns_s_qd; section < ns_s_max; section++) {
        int length = ns_skiprr(message + end, message + size, section, (int)ns_get16(message + 4 + 2 * section));
        if (length < 0) return -1;
        end += length;
        if (section == ns_s_qd) next = end;
    }
    ns_msg parsed;
    if (ns_initparse(message, end, &parsed) != 0) return -1;
    int count = 0;
    for (ns_sect section = ns_s_an; section < ns_s_max; section++) {
        for (int index = 0; index < ns_msg_count(parsed, section); index++) {
            ns_rr record;
            if (count == capacity || ns_parserr(&parsed, section, index, &record) != 0) return -1;
            int data = (int)(record.rdata - message);
            records[count++] = (quorum_dns_record){record.ttl, section, record.type, record.rr_class, next, data, record.rdlength};
            next = data + record.rdlength;
        }
    }
    return count;
}

int quorum_dns_expand_name(const uint8_t *message, int size, int offset, uint8_t *labels) {
    return ns_name_unpack(message, message + size, message + offset, labels, NS_MAXCDNAME);
}

int quorum_dns_encode_name(const char *text, uint8_t *labels) {
    return ns_name_compress(text, labels, NS_MAXCDNAME, NULL, NULL);
}

int quorum_dns_base64(const uint8_t *bytes, int count, uint8_t *text, int capacity) {
    return b64_ntop(bytes, (size_t)count, (char *)text, (size_t)capacity);
}
