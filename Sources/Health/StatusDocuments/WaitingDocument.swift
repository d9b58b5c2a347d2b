/// A node that another one waits for before the cluster can do its work.
public struct WaitingDocument: Codable, Equatable, Sendable {
    /// Its name; its address while the name is not known.
    public var member: String
    /// Where it is dialled, `host:port`.
    public var address: String
    /// Why it is waited for, in plain words such as `connection refused`.
    public var reason: String
    /// The same for programs: `pending` if the wait may end by itself, `unreachable`, or `name_taken` if the cluster has another node
    /// of this node's name. Absent before 0.5.0.
    public var state: String?
    /// What to do, in sentences, if an address is the likely cause.
    public var advice: String?

    /// The keys as written.
    enum CodingKeys: String, CodingKey { case member, address, reason, state, advice }

    public init(member: String, address: String, reason: String, state: String? = nil) {
        self.member = member
        self.address = address
        self.reason = reason
        self.state = state
    }
}
