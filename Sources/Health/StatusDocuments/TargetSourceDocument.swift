/// A Prometheus server from which the cluster imports targets.
public struct TargetSourceDocument: Codable, Equatable, Sendable {
    /// The server's URL.
    public var name: String
    public var isStale: Bool
    /// Why the source is stale.
    public var error: String?
    /// When the source was added, became stale or recovered.
    public var since: Timestamp?
    /// How many of the cluster's targets were in the last list that was successfully fetched from the source. Skipped targets do not count.
    public var listed = 0
    /// How many imported targets have disappeared from the source's list, but have not been removed from the cluster yet.
    public var missing = 0
    /// How many targets are left out, because the target set is full or their names are taken.
    public var skipped = 0

    enum CodingKeys: String, CodingKey {
        case name, error, since, listed, missing, skipped
        case isStale = "stale"
    }

    public init(name: String, error: String?) {
        self.name = name
        self.error = error
        isStale = error != nil
    }

    /// The source's state in one line, such as `http://prometheus:9090: 12 listed, 1 missing`.
    public var line: String {
        let counts = [(listed, "listed")] + [(missing, "missing"), (skipped, "skipped")].filter { $0.0 > 0 }
        return "\(name): " + counts.map { "\(Words.number($0)) \($1)" }.joined(separator: ", ") + (error.map { "; stale: \($0)" } ?? "")
    }
}
