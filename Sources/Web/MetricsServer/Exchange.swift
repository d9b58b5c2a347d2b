import NIOCore
import NIOHTTP1

/// A complete request on its way to its answer.
struct Exchange: Sendable {
    let head: HTTPRequestHead
    let body: [UInt8]
    /// The client's address, for logs.
    let remote: String
    /// The client's host; empty on a socket in the file system.
    let host: String
    /// Ends when the client has closed the connection, or its side of it.
    let presence: AsyncStream<Never>
    private let connection: NIOLoopBound<WebConnection>

    /// - Parameter connection: where the answer goes; this must run on its event loop.
    init(head: HTTPRequestHead, body: [UInt8], remote: String, connection: WebConnection, eventLoop: any EventLoop) {
        self.head = head
        self.body = body
        self.remote = remote
        host = connection.host
        presence = connection.watchPresence()
        self.connection = NIOLoopBound(connection, eventLoop: eventLoop)
    }

    /// Sends the answer. Nothing happens when the client has gone.
    func answer(_ response: OutgoingResponse) {
        connection.eventLoop.execute { connection.value.send(response) }
    }
}
