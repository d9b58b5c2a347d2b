import Synchronization

/// Takes note of every request, and gives the same answer to all.
final class NotingNode: Sendable {
    private let listener: LocalListener
    private let state: Journal

    struct Request: Sendable {
        let head: String
        /// Method and path.
        var line: String { head.split(separator: " ").prefix(2).joined(separator: " ") }
    }

    private final class Journal: Sendable {
        let requests = Mutex<[Request]>([])
        let answer = Mutex((status: 200, body: #"{"message": "done", "index": 7}"#))
    }

    /// - Parameter path: of the socket file; nil for a port that the system chooses.
    init(socket path: String? = nil) throws {
        let journal = Journal()
        state = journal
        listener = try LocalListener(socket: path) { connection in
            var head = ""
            while !head.contains("\r\n\r\n") {
                let more = LocalListener.receive(from: connection)
                if more.isEmpty { break }
                head += String(decoding: more, as: UTF8.self)
            }
            journal.requests.withLock { $0.append(Request(head: head)) }
            let (status, body) = journal.answer.withLock { $0 }
            LocalListener.send(
                Array("HTTP/1.1 \(status) x\r\nContent-Length: \(body.utf8.count)\r\n\r\n\(body)".utf8), to: connection)
        }
    }

    /// Its port on 127.0.0.1; 0 at a socket file.
    var port: UInt16 { listener.port }

    /// What it answers from now on.
    func answers(_ status: Int, _ body: String) { state.answer.withLock { $0 = (status, body) } }

    /// The requests since the last call.
    func takeRequests() -> [Request] {
        state.requests.withLock { requests in
            defer { requests = [] }
            return requests
        }
    }

    func stop() { listener.stop() }
}
