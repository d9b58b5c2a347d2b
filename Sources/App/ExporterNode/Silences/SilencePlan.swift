import Alerting
import ClusterHealth
import StatusDocuments

/// What a command changes in one Alertmanager. Silences are created before others end, so that no notification slips between.
struct SilencePlan: Equatable, Sendable {
    var creations: [Silence] = []
    /// IDs.
    var endings: [String] = []

    /// Keeps a request below the 1 MB that nginx accepts by default.
    private static let maximumMembers: Int = 500

    var isEmpty: Bool { creations.isEmpty && endings.isEmpty }

    /// Silences these alerts, in place of the cluster's earlier silences of them.
    ///
    /// - Parameters:
    ///   - wanted: the author, the comment and the end.
    ///   - cluster: its `AlertSender.ownOrRules`.
    init(silencing alerts: [Alert], as wanted: Silence, cluster: Target.Label, existing: [Silence]) {
        let kinds: [[String]: [Alert]] = Dictionary(grouping: alerts) { alert in ["alertname", "cluster", "job"].map { alert.labels[$0] } }
        for (_, alike) in kinds.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
            let sorted: [Alert] = alike.sorted { $0.labels["member"] < $1.labels["member"] }
            for start in stride(from: 0, to: sorted.count, by: Self.maximumMembers) {
                var silence: Silence = wanted
                silence.matchers = Self.matchers(of: sorted[start...].prefix(Self.maximumMembers), cluster)
                creations.append(silence)
            }
        }
        let members: [String: [String]] = Dictionary(grouping: alerts) { $0.labels["alertname"] }.mapValues { alike in
            alike.map { $0.labels["member"] }
        }
        for silence in existing where silence.isMade(by: cluster) {
            if let replaced = silence.alertName.flatMap({ members[$0] }) { release(Set(replaced), from: silence) }
        }
    }

    /// Ends the cluster's own silences of these targets or members, and other silences that are about nothing else.
    ///
    /// - Parameter alerts: theirs.
    init(unsilencing names: Set<String>, alerts: AlertsByName, cluster: Target.Label, existing: [Silence]) {
        let isAnyDown: Bool = alerts.groups[Alert.Name.serverDown.rawValue] != nil
        for silence in existing {
            if silence.isMade(by: cluster) {
                // That of QuorumMostServersDown lists no members, and holds only while all of them are silenced.
                if silence.members != nil || isAnyDown { release(names, from: silence) }
            } else if silence.members?.allSatisfy(names.contains) == true, !SilenceFilter(silence).covered(among: alerts).isEmpty {
                endings.append(silence.id)
            }
        }
    }

    /// Takes out what a peer has done meanwhile.
    mutating func subtract(changesFrom before: [Silence], to after: [Silence]) {
        let (old, active): (Set<String>, Set<String>) = (Set(before.map(\.id)), Set(after.map(\.id)))
        creations.removeAll { wanted in after.contains { !old.contains($0.id) && $0.isCopy(of: wanted) } }
        endings.removeAll { !active.contains($0) }
    }

    /// A later outage has a later `since` and `incident`, so the lists match none. Without the other labels, the silence holds when a
    /// target's labels change, and when Prometheus takes over from the cluster.
    private static func matchers(of alerts: ArraySlice<Alert>, _ cluster: Target.Label) -> [Silence.Matcher] {
        let matchers: [Silence.Matcher] = ["alertname", "member", "since", "incident", "cluster", "job"].map { name in
            Silence.Matcher(name, anyOf: alerts.map { $0.labels[name] })
        }
        return matchers.filter { !$0.value.isEmpty } + [Silence.Matcher(name: cluster.name, value: cluster.value, isRegex: true)]
    }

    /// Alertmanager cannot change matchers, so the other members get a new silence.
    private mutating func release(_ names: Set<String>, from silence: Silence) {
        let members: [String] = silence.members ?? []
        let left: [String] = members.filter { !names.contains($0) }
        guard members.isEmpty || left.count < members.count else { return }
        endings.append(silence.id)
        var rest: Silence = silence
        (rest.id, rest.matchers) = ("", silence.matchers.map { $0.name == "member" ? Silence.Matcher("member", anyOf: left) : $0 })
        if !left.isEmpty, !creations.contains(where: rest.isCopy) { creations.append(rest) }
    }
}
