#include "resolver.h"

// The replacements of the deprecated functions are not in c-ares 1.18.
#pragma clang diagnostic ignored "-Wdeprecated-declarations"
#if !__has_include(<ares.h>)
#error "A library is missing. On Debian and Ubuntu: apt install libc-ares-dev"
#endif
#include <ares.h>
#include <arpa/nameser.h>
#include <string.h>

#ifndef ARES_OPT_QUERY_CACHE
#define ARES_OPT_QUERY_CACHE (1 << 21)
#endif

quorum_channel *quorum_channel_open(
    const char *server, int uses_tcp, int milliseconds, int tries, quorum_opened opened, quorum_watch watch, void *context) {
    // A program built with 1.18 also runs with later versions, which cache responses unless `qcache_max_ttl` is 0. They read that
    // field beyond the end of 1.18's structure.
    union {
        struct ares_options options;
        char later_fields[sizeof(struct ares_options) + 64];
    } padded;
    memset(&padded, 0, sizeof padded);
    struct ares_options *options = &padded.options;
    options->flags = ARES_FLAG_NOCHECKRESP | (uses_tcp ? ARES_FLAG_USEVC : 0);
    options->timeout = milliseconds;
    options->tries = tries;
    options->socket_receive_buffer_size = 2 << 20;
    options->resolvconf_path = "/dev/null";
    options->sock_state_cb = watch;
    options->sock_state_cb_data = context;
    int mask = ARES_OPT_FLAGS | ARES_OPT_TIMEOUTMS | ARES_OPT_TRIES | ARES_OPT_SOCK_RCVBUF | ARES_OPT_RESOLVCONF | ARES_OPT_SOCK_STATE_CB |
               ARES_OPT_QUERY_CACHE;
    ares_channel channel;
    if (ares_init_options(&channel, options, mask) != ARES_SUCCESS) return NULL;
    ares_set_socket_configure_callback(channel, opened, context);
    if (ares_set_servers_ports_csv(channel, server) == ARES_SUCCESS) return (quorum_channel *)channel;
    ares_destroy(channel);
    return NULL;
}

void quorum_channel_query(quorum_channel *channel, const char *name, uint16_t type, quorum_reply reply, void *context) {
    ares_query((ares_channel)channel, name, ns_c_in, type, reply, context);
}

void quorum_channel_process(quorum_channel *channel, int readable, int writable) {
    ares_process_fd((ares_channel)channel, readable, writable);
}

void quorum_channel_close(quorum_channel *channel) { ares_destroy((ares_channel)channel); }

int quorum_reply_kind(int status) {
    switch (status) {
    case ARES_ENOTFOUND:
    case ARES_EBADNAME: return QUORUM_REPLY_NO_NAME;
    case ARES_SUCCESS:
    case ARES_ENODATA:
    case ARES_EFORMERR:
    case ARES_ESERVFAIL:
    case ARES_ENOTIMP:
    case ARES_EREFUSED: return QUORUM_REPLY_MESSAGE;
    default: return QUORUM_REPLY_NONE;
    }
}
