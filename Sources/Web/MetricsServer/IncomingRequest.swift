/// A request as it was sent, before it has a route.
package struct IncomingRequest: Sendable, Equatable {
    var method: String = ""
    var target: String = ""
    var fields: HeaderFields = HeaderFields()
    var body: [UInt8] = []
    /// Whether another request may follow on the connection.
    var keepsAlive: Bool = false
}
