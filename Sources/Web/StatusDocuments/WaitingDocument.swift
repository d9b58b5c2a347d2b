/// A node that another one waits for before the cluster can do its work.
public struct WaitingDocument: Codable, Equatable, Sendable {
    /// Its name; its address while the name is not known.
    public var member: String
    /// Where it is dialled, `host:port`.
    public var address: String
    /// Why it is waited for, in plain words such as `connection refused`.
    public var reason: String

    /// The keys as written.
    enum CodingKeys: String, CodingKey { case member, address, reason }

    public init(member: String, address: String, reason: String) {
        self.member = member
        self.address = address
        self.reason = reason
    }
}
