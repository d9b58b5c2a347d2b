/// Requests for `/small`, by what is special about them.
enum ExampleRequests {
    static let get: String = "GET /small HTTP/1.1\r\nHost: a.test\r\n"
    static let put: String = "PUT /small HTTP/1.1\r\nHost: a.test\r\n"
    static let chunked: String = "Transfer-Encoding: chunked\r\n"
    static let chunks: String = "\r\n3\r\nabc\r\n0\r\n\r\n"

    static let good: [(name: String, text: String)] = [
        ("plain", "\(get)\r\n"),
        ("HTTP/1.0", "GET /small HTTP/1.0\r\n\r\n"),
        ("absolute URI", "GET http://a.test/small HTTP/1.1\r\nHost: a.test\r\n\r\n"),
        ("empty line first", "\r\n\(get)\r\n"),
        ("empty value", "\(get)A:\r\nB: 1\r\n\r\n"),
        ("UTF-8 value", "\(get)A: é\r\n\r\n"),
        ("length", "\(put)Content-Length: 3\r\n\r\nabc"),
        ("chunks", "\(put)\(chunked)\(chunks)"),
        ("no chunks", "\(put)\(chunked)\r\n0\r\n\r\n"),
        ("extension and trailer", "\(put)\(chunked)\r\n3;a=b\r\nabc\r\n0\r\nT: 1\r\n\r\n"),
    ]

    /// Malformed, or read differently by different servers.
    static let bad: [(name: String, text: String)] = [
        ("length, then chunked", "\(put)Content-Length: 13\r\n\(chunked)\(chunks)"),
        ("chunked, then length", "\(put)\(chunked)Content-Length: 13\r\n\(chunks)"),
        ("gzip with length", "\(put)Transfer-Encoding: gzip\r\nContent-Length: 3\r\n\r\nabc"),
        ("gzip alone", "\(put)Transfer-Encoding: gzip\r\n\r\n"),
        ("chunked not last", "\(put)Transfer-Encoding: chunked, gzip\r\n\(chunks)"),
        ("chunked twice", "\(put)\(chunked)\(chunked)\(chunks)"),
        ("empty coding", "\(put)Transfer-Encoding:\r\nContent-Length: 3\r\n\r\nabc"),
        ("chunked in 1.0", "PUT /small HTTP/1.0\r\n\(chunked)\(chunks)"),
        ("lengths differ", "\(put)Content-Length: 3\r\nContent-Length: 2\r\n\r\nabc"),
        ("negative length", "\(put)Content-Length: -0\r\n\r\n"),
        ("length wraps", "\(put)Content-Length: 18446744073709551619\r\n\r\nabc"),
        ("blank after name", "\(get)A : 1\r\n\r\n"),
        ("empty name", "\(get): 1\r\n\r\n"),
        ("NUL in value", "\(get)A: 1\u{0}2\r\n\r\n"),
        ("LF ends every line", "GET /small HTTP/1.1\nHost: a.test\n\n"),
        ("LF ends one field", "\(get)A: 1\nB: 2\r\n\r\n"),
        ("CR ends one field", "\(get)A:\rxB: 2\r\n\r\n"),
        ("CR ends the head", "\(get)\rx\(get)\r\n"),
        ("no version", "GET /small\r\n\r\n"),
        ("version 2.0", "GET /small HTTP/2.0\r\nHost: a.test\r\n\r\n"),
        ("LF after chunk size", "\(put)\(chunked)\r\n3\nabc\r\n0\r\n\r\n"),
        ("LF in extension", "\(put)\(chunked)\r\n3;a\nb\r\nabc\r\n0\r\n\r\n"),
        ("chunk overruns", "\(put)\(chunked)\r\n3\r\nabcde0\r\n\r\n"),
        ("chunk size wraps", "\(put)\(chunked)\r\n10000000000000003\r\nabc\r\n0\r\n\r\n"),
        ("Kelvin sign in the coding", "\(put)Transfer-Encoding: chun\u{212A}ed\r\n\r\n"),
        ("gzip, then chunked", "\(put)Transfer-Encoding: gzip, chunked\r\n\(chunks)"),
        ("length twice", "\(put)Content-Length: 3\r\nContent-Length: 3\r\n\r\nabc"),
        ("list of lengths", "\(put)Content-Length: 3, 3\r\n\r\nabc"),
        ("unknown method", "FETCH /small HTTP/1.1\r\n\r\n"),
        ("method in lower case", "get /small HTTP/1.1\r\n\r\n"),
    ]
}
