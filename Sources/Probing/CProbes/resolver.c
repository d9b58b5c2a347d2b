#include "probes.h"

#include <ares.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>

struct quorum_resolver {
    ares_channel channel;
    int epoll;
    uint32_t word;
};

struct lookup {
    quorum_resolver *resolver;
    quorum_answer answer;
    void *context;
    /// The position in `families`.
    int step;
    char host[];
};

/// c-ares asks for both kinds of addresses at once. It says that there is no such name also when one question got no answer, and the
/// other one has no address. So each question is asked alone before that is believed.
static const int families[] = {AF_UNSPEC, AF_INET, AF_INET6};
enum { FAMILIES = sizeof families / sizeof families[0] };

static void ask(struct lookup *lookup);

/// c-ares opens a socket, waits for something else, or is about to close it.
static void follow(void *context, ares_socket_t socket, int is_read, int is_written) {
    quorum_resolver *resolver = context;
    struct epoll_event event = {
        .events = (is_read ? EPOLLIN : 0) | (is_written ? EPOLLOUT : 0),
        .data.u64 = (uint64_t)(uint32_t)socket << 32 | resolver->word,
    };
    if (event.events == 0) {
        epoll_ctl(resolver->epoll, EPOLL_CTL_DEL, socket, NULL);
    } else if (epoll_ctl(resolver->epoll, EPOLL_CTL_ADD, socket, &event) != 0) {
        epoll_ctl(resolver->epoll, EPOLL_CTL_MOD, socket, &event);
    }
}

quorum_resolver *quorum_resolver_open(int epoll, uint32_t word, const char *server) {
    quorum_resolver *resolver = calloc(1, sizeof *resolver);
    if (resolver == NULL) return NULL;
    resolver->epoll = epoll;
    resolver->word = word;
    // A second for the first question, and longer for the next ones.
    struct ares_options options = {.timeout = 1000, .tries = 3, .sock_state_cb = follow, .sock_state_cb_data = resolver};
    int mask = ARES_OPT_TIMEOUTMS | ARES_OPT_TRIES | ARES_OPT_SOCK_STATE_CB;
    if (ares_init_options(&resolver->channel, &options, mask) != ARES_SUCCESS) {
        free(resolver);
        return NULL;
    }
    if (server != NULL) ares_set_servers_ports_csv(resolver->channel, server);
    return resolver;
}

static int copy_addresses(const struct ares_addrinfo *found, quorum_address *addresses) {
    int count = 0;
    for (const struct ares_addrinfo_node *node = found->nodes; node != NULL && count < QUORUM_ADDRESSES; node = node->ai_next) {
        quorum_address *address = &addresses[count];
        memset(address, 0, sizeof *address);
        address->seconds = node->ai_ttl;
        if (node->ai_family == AF_INET) {
            memcpy(address->bytes, &((const struct sockaddr_in *)node->ai_addr)->sin_addr, 4);
        } else if (node->ai_family == AF_INET6) {
            const struct sockaddr_in6 *place = (const struct sockaddr_in6 *)node->ai_addr;
            memcpy(address->bytes, &place->sin6_addr, 16);
            address->scope = place->sin6_scope_id;
            address->is_ipv6 = 1;
        } else {
            continue;
        }
        count++;
    }
    return count;
}

static void lookup_ended(void *context, int status, int timeouts, struct ares_addrinfo *found) {
    (void)timeouts;
    struct lookup *lookup = context;
    quorum_address addresses[QUORUM_ADDRESSES];
    int count = found == NULL ? 0 : copy_addresses(found, addresses);
    if (found != NULL) ares_freeaddrinfo(found);
    int is_unknown = status == ARES_SUCCESS || status == ARES_ENOTFOUND || status == ARES_ENODATA || status == ARES_EBADNAME;
    int result = count > 0 ? QUORUM_NAME_FOUND : is_unknown ? QUORUM_NAME_UNKNOWN : QUORUM_NAME_UNANSWERED;
    if (result == QUORUM_NAME_UNKNOWN && ++lookup->step < FAMILIES) {
        ask(lookup);
        return;
    }
    lookup->answer(lookup->context, result, addresses, count);
    free(lookup);
}

static void ask(struct lookup *lookup) {
    struct ares_addrinfo_hints hints = {.ai_family = families[lookup->step], .ai_socktype = SOCK_STREAM};
    ares_getaddrinfo(lookup->resolver->channel, lookup->host, NULL, &hints, lookup_ended, lookup);
}

void quorum_resolver_find(quorum_resolver *resolver, const char *host, quorum_answer answer, void *context) {
    size_t size = strlen(host) + 1;
    struct lookup *lookup = malloc(sizeof *lookup + size);
    if (lookup == NULL) {
        answer(context, QUORUM_NAME_UNANSWERED, NULL, 0);
        return;
    }
    *lookup = (struct lookup){.resolver = resolver, .answer = answer, .context = context};
    memcpy(lookup->host, host, size);
    ask(lookup);
}

void quorum_resolver_process(quorum_resolver *resolver, int socket, uint32_t events) {
    int is_readable = socket >= 0 && (events & (EPOLLIN | EPOLLERR | EPOLLHUP)) != 0;
    int is_writable = socket >= 0 && (events & EPOLLOUT) != 0;
    ares_process_fd(resolver->channel, is_readable ? socket : ARES_SOCKET_BAD, is_writable ? socket : ARES_SOCKET_BAD);
}

void quorum_resolver_close(quorum_resolver *resolver) {
    if (resolver == NULL) return;
    ares_destroy(resolver->channel);
    free(resolver);
}
