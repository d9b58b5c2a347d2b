// Beast asserts on valid input: an empty chunked body that arrives byte by byte. SwiftPM does not define NDEBUG.
#define BOOST_DISABLE_ASSERTS
#include "request_parser.h"

#if !__has_include(<boost/beast/http/basic_parser.hpp>)
#error "A library is missing. On Debian and Ubuntu: apt install libboost-dev"
#endif
#include <boost/beast/http/basic_parser.hpp>
#include <cstdint>

namespace {
namespace http = boost::beast::http;
using boost::beast::error_code;
using boost::beast::string_view;

/// For one request. Unlike `http::parser` it stores no fields, which would throw for large ones.
struct Parser final : http::basic_parser<true> {
    quorum_request_sink *sink;
    void *context = nullptr;
    int version = 0;

    explicit Parser(quorum_request_sink *sink) : sink(sink) {
        header_limit(UINT32_MAX);
        body_limit(UINT64_MAX);
    }

    size_t give(int part, string_view text) {
        sink(context, part, reinterpret_cast<const unsigned char *>(text.data()), text.size());
        return text.size();
    }
    void on_request_impl(http::verb verb, string_view method, string_view target, int number, error_code &error) override {
        // Beast takes any word for a method, and its table lacks these two.
        if (verb == http::verb::unknown && method != "QUERY" && method != "SOURCE") error = http::error::bad_method;
        give(QUORUM_PART_METHOD, method);
        give(QUORUM_PART_TARGET, target);
        version = number;
    }
    void on_field_impl(http::field, string_view name, string_view value, error_code &) override {
        // Trailers arrive here too, and must not pass for headers.
        if (is_header_done()) return;
        give(QUORUM_PART_NAME, name);
        give(QUORUM_PART_VALUE, value);
    }
    size_t on_body_impl(string_view body, error_code &) override { return give(QUORUM_PART_BODY, body); }
    size_t on_chunk_body_impl(uint64_t, string_view body, error_code &) override { return give(QUORUM_PART_BODY, body); }
    void on_response_impl(int, string_view, int, error_code &) override {}
    void on_header_impl(error_code &) override {}
    void on_body_init_impl(const boost::optional<uint64_t> &, error_code &) override {}
    void on_chunk_header_impl(uint64_t, string_view, error_code &) override {}
    void on_finish_impl(error_code &) override {}
    // Only later versions of Boost ask for it.
    void on_trailer_field_impl(http::field, string_view, string_view, error_code &) {}
};

quorum_request_step step(int status, size_t used) { return {status, used, false, false, false}; }
}  // namespace

struct quorum_request {
    quorum_request_sink *sink;
    boost::optional<Parser> parser;
};

quorum_request *quorum_request_new(quorum_request_sink *sink) { return new quorum_request{sink, {}}; }

void quorum_request_free(quorum_request *request) { delete request; }

quorum_request_step quorum_request_feed(quorum_request *request, void *context, const unsigned char *bytes, size_t count) {
    if (!request->parser) request->parser.emplace(request->sink);
    Parser &parser = *request->parser;
    if (parser.is_done()) {
        request->parser = boost::none;
        return step(QUORUM_REQUEST_END, 0);
    }
    if (count == 0) return step(QUORUM_REQUEST_MORE, 0);
    parser.context = context;
    bool had_head = parser.is_header_done();
    error_code error;
    size_t used = parser.put(boost::asio::const_buffer(bytes, count), error);
    if (error && error != http::error::need_more) return step(QUORUM_REQUEST_INVALID, used);
    if (had_head || !parser.is_header_done()) return step(QUORUM_REQUEST_MORE, used);
    return {QUORUM_REQUEST_HEAD, used, parser.version == 10, parser.keep_alive(), parser.chunked()};
}
