#ifndef QUORUM_REQUEST_PARSER_H
#define QUORUM_REQUEST_PARSER_H

// A parser of HTTP/1 requests. It has no socket, and no limit that the caller may rely on.
#include <stdbool.h>
#include <stddef.h>

#ifdef __cplusplus
extern "C" {
#endif

/// Only the body comes in pieces. Every name is followed by its value. Trailers are dropped.
enum { QUORUM_PART_METHOD, QUORUM_PART_TARGET, QUORUM_PART_NAME, QUORUM_PART_VALUE, QUORUM_PART_BODY };
enum { QUORUM_REQUEST_MORE, QUORUM_REQUEST_HEAD, QUORUM_REQUEST_END, QUORUM_REQUEST_INVALID };

typedef struct {
    int status;
    /// The caller offers the other bytes again.
    size_t used;
    /// These three come with `QUORUM_REQUEST_HEAD`.
    bool is_http_1_0;
    bool keeps_alive;
    bool is_chunked;
} quorum_request_step;

typedef struct quorum_request quorum_request;
typedef void quorum_request_sink(void *context, int part, const unsigned char *bytes, size_t count);

quorum_request *quorum_request_new(quorum_request_sink *sink);
void quorum_request_free(quorum_request *request);
/// Reads at most one of: the head, a chunk's line, a piece of the body, the last chunk with its trailers.
/// Call it again, even without bytes, until it returns `QUORUM_REQUEST_MORE` and has used none.
quorum_request_step quorum_request_feed(quorum_request *request, void *context, const unsigned char *bytes, size_t count);

#ifdef __cplusplus
}
#endif
#endif
