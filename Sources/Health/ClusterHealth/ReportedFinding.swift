/// The part of a finding that a member puts into its sample, and so into the log. It has no error text, because that can quote a secret.
public struct ReportedFinding: Equatable, Sendable {
    /// An open value: a node ignores the kinds of a later version.
    public var kind: String
    public var subject: String
    public var count: UInt32
    /// `file:line:column`, or empty.
    public var position: String
    /// Only names that the view has already.
    public var names: [String]
    /// As `HealthSample.extra`.
    public var extra: [UInt8] = []

    /// The kind that says that the reporter cannot use the subject's stored address.
    public static let staleAddress: String = "address_stale"

    public init(kind: String, subject: String, count: UInt32, position: String, names: [String]) {
        (self.kind, self.subject, self.count, self.position, self.names) = (kind, subject, count, position, names)
    }

    /// As `HealthSample.size`.
    public var size: Int { ([kind, subject, position] + names).reduce(8 + extra.count) { $0 + 4 + $1.utf8.count } }
}
