/// A Prometheus server from which the cluster imports targets.
public struct SourceFacts: Equatable, Sendable {
    let name: String
    let isStale: Bool
    let listed: Int
    let missing: Int
    let skipped: Int

    public init(name: String, isStale: Bool, listed: Int, missing: Int, skipped: Int) {
        self.name = name
        self.isStale = isStale
        self.listed = listed
        self.missing = missing
        self.skipped = skipped
    }

    /// The numbers of targets, each with its values of the labels `source` and `state`.
    var counts: [([String], Int?)] { [([name, "listed"], listed), ([name, "missing"], missing), ([name, "skipped"], skipped)] }
}
