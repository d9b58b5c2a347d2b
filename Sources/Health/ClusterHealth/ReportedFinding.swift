/// The part of a finding that a member puts into its sample, and so into the log. It has no error text, because that can quote a secret.
public struct ReportedFinding: Equatable, Sendable {
    /// The kind of finding. It is a string, so that a node can ignore kinds that a later version has added.
    public var kind: String
    public var subject: String
    public var count: UInt32
    /// Where in a file the problem is, as `file:line:column`. Empty if there is no such position.
    public var position: String
    /// The names that the finding is about, such as those of targets. Only names that already occur in the view are allowed.
    public var names: [String]
    /// The encoded fields that a later version has added. They are passed on unchanged.
    public var extra: [UInt8] = []

    /// The value of `kind` if the reporting member cannot use the address that the cluster has stored for the member `subject`.
    public static let staleAddress: String = "address_stale"

    public init(kind: String, subject: String, count: UInt32, position: String, names: [String]) {
        self.kind = kind
        self.subject = subject
        self.count = count
        self.position = position
        self.names = names
    }

    /// An estimate of the finding's encoded size in bytes.
    public var size: Int { ([kind, subject, position] + names).reduce(8 + extra.count) { $0 + 4 + $1.utf8.count } }
}
