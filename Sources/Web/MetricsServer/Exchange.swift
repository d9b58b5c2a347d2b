/// A complete request that waits for its response.
struct Exchange: Sendable {
    let request: IncomingRequest
    /// The connection on which to send the response.
    let connection: WebConnection.Number
    /// The client's address, for logs.
    let remote: String
    /// The client's host; empty on a Unix socket.
    let host: String
    let presence: Presence
}
