import Streams
import Testing

/// A client that sends exactly the given bytes. It closes by itself after two minutes of silence, so that nothing waits for ever.
struct RawClient {
    let line: RawLine
    private var chunks: AsyncStream<[UInt8]>.Iterator
    private var buffered: [UInt8] = []

    /// - Parameters:
    ///   - host: the client's own address, one of loopback's.
    ///   - readsItself: whether it reads without being asked; else only by `readOnce`.
    init(port: Int, from host: String = "127.0.0.1", to server: String = "127.0.0.1", readsItself: Bool = true) async throws {
        try self.init(#require(SocketAddress(ip: server, port: port)), from: SocketAddress(ip: host, port: 0), readsItself: readsItself)
    }

    /// A client of a socket in the file system.
    init(socketPath: String) async throws {
        try self.init(#require(SocketAddress(socketPath: socketPath)), from: nil, readsItself: true)
    }

    private init(_ server: SocketAddress, from own: SocketAddress?, readsItself: Bool) throws {
        let (stream, continuation) = AsyncStream.makeStream(of: [UInt8].self)
        chunks = stream.makeAsyncIterator()
        line = try RawLine(to: server, from: own, chunks: continuation)
        if readsItself { line.readSteadily() }
    }

    func send(_ text: String) async throws { try line.send(Array(text.utf8)) }

    func send(_ bytes: [UInt8]) async throws { try line.send(bytes) }

    /// Closes the connection, if the server has not.
    func close() async throws { line.close() }

    /// Closes only the sending side.
    func finishSending() async throws { line.finishSending() }

    /// From now on, reads without being asked.
    func readAll() async throws { line.readSteadily() }

    /// The next bytes; `nil` when the connection has ended.
    mutating func nextChunk() async -> [UInt8]? {
        if !buffered.isEmpty {
            defer { buffered = [] }
            return buffered
        }
        return await chunks.next()
    }

    /// All bytes until the connection ends.
    mutating func everything() async -> [UInt8] {
        var all: [UInt8] = []
        while let chunk = await nextChunk() { all += chunk }
        return all
    }

    /// Bytes up to and with the given text, or what came before the end.
    mutating func through(_ text: String) async -> String {
        let wanted = Array(text.utf8)
        var all: [UInt8] = []
        while let chunk = await nextChunk() {
            let start = max(0, all.count - wanted.count)
            all += chunk
            var index = start
            while index + wanted.count <= all.count {
                if all[index] == wanted[0], Array(all[index..<index + wanted.count]) == wanted {
                    buffered = Array(all[(index + wanted.count)...])
                    return String(decoding: all[..<(index + wanted.count)], as: UTF8.self)
                }
                index += 1
            }
        }
        return String(decoding: all, as: UTF8.self)
    }

    /// One response: the head, and a body by its `Content-Length`, or none for `HEAD`.
    mutating func response(toHead: Bool = false) async throws -> RawResponse {
        var response = RawResponse(head: await through("\r\n\r\n"))
        let length = toHead ? 0 : response.header("content-length").flatMap { Int($0) } ?? 0
        guard length > 0 else { return response }
        while response.body.count < length, let chunk = await nextChunk() { response.body += chunk }
        buffered = Array(response.body.dropFirst(length))
        response.body = Array(response.body.prefix(length))
        return response
    }
}

struct RawResponse: Sendable {
    var head: String
    var body: [UInt8] = []

    init(head: String) { self.head = head }

    var status: Int { head.split(separator: " ").dropFirst().first.flatMap { Int($0) } ?? 0 }
    var text: String { String(decoding: body, as: UTF8.self) }

    func header(_ name: String) -> String? {
        for line in head.split(separator: "\r\n") {
            let sides = line.split(separator: ":", maxSplits: 1)
            if sides.count == 2, sides[0].lowercased() == name { return String(sides[1].drop { $0 == " " }) }
        }
        return nil
    }
}
