/// A complete request on its way to its answer.
struct Exchange: Sendable {
    let request: IncomingRequest
    /// Where the answer goes.
    let connection: WebConnection.Number
    /// The client's address, for logs.
    let remote: String
    /// The client's host; empty on a socket in the file system.
    let host: String
    /// Ends when the client has closed the connection, or its side of it.
    let presence: AsyncStream<Never>
}
