/// A Prometheus server from which the cluster imports targets.
public struct TargetSourceDocument: Codable, Equatable, Sendable {
    /// Its URL.
    public var name: String
    public var isStale: Bool
    /// Why it is stale.
    public var error: String?
    /// When it was added, became stale or recovered.
    public var since: Timestamp?
    /// The targets of its last good list.
    public var listed = 0
    /// Those that it no longer lists, and that wait for their removal.
    public var missing = 0
    /// Those for which the target set has no room or no free name.
    public var skipped = 0

    enum CodingKeys: String, CodingKey {
        case name, error, since, listed, missing, skipped
        case isStale = "stale"
    }

    public init(name: String, error: String?) { (self.name, self.error, isStale) = (name, error, error != nil) }

    /// Such as `http://prometheus:9090: 12 listed, 1 missing`.
    public var line: String {
        let counts = [(listed, "listed")] + [(missing, "missing"), (skipped, "skipped")].filter { $0.0 > 0 }
        return "\(name): " + counts.map { "\(Words.number($0)) \($1)" }.joined(separator: ", ") + (error.map { "; stale: \($0)" } ?? "")
    }
}
