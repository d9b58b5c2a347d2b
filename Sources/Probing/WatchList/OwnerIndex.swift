public import ClusterHealth

/// Decides which entries with the same name and probe are further targets, because their labels `team` and `severity` say that somebody
/// else must hear of an outage.
///
///     var owners = OwnerIndex()
///     owners.add(first, listedAs: "db1:5432")                         // team: lab, severity: info
///     owners.target(covering: second, listedAs: "db1:5432") == nil    // team: shop, severity: critical
///     second.name + second.ownerSuffix                                // db1:5432#shop#critical
public struct OwnerIndex {
    /// A target's name, for each way in which an entry can repeat that target: with both of its labels, with one, or with none.
    private var names: [Key: String] = [:]

    private struct Key: Hashable {
        let name: String
        let team: String?
        let severity: String?
    }

    public init() {}

    /// Records a target. An earlier target keeps the entries that both would cover.
    ///
    /// - Parameter name: the name that the target's entry shares with the other entries.
    public mutating func add(_ target: Target, listedAs name: String) {
        for team in [target.label("team"), nil] {
            for severity in [target.label("severity") ?? "critical", nil] {
                let key: Key = Key(name: name, team: team, severity: severity)
                if names[key] == nil { names[key] = target.name }
            }
        }
    }

    /// The name of the target that already tells the entry's owner of an outage. Nil if the entry is a further target.
    public func target(covering entry: Target, listedAs name: String) -> String? {
        names[Key(name: name, team: entry.label("team"), severity: entry.label("severity"))]
    }
}
