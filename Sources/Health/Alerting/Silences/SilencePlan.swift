import ClusterHealth

/// What a command changes in one Alertmanager. New silences are created before old ones end, so that no notification slips through in
/// between.
public struct SilencePlan: Equatable, Sendable {
    public private(set) var creations: [Silence] = []
    /// The IDs of the silences to end.
    public private(set) var endings: [String] = []
    /// The names of the targets and members whose silence ends. An alert that is about neither is listed by its own name.
    public private(set) var released: [String] = []
    /// The silences that still cover alerts in the scope. They are not ended, because they can cover other alerts too.
    public private(set) var kept: [Silence] = []

    /// The most subjects in one silence. This keeps a request below the 1 MB that nginx accepts by default.
    private static let maximumMembers: Int = 500

    public var isEmpty: Bool { creations.isEmpty && endings.isEmpty }

    /// Plans to silence `alerts`, replacing the cluster's earlier silences of them.
    ///
    /// - Parameter wanted: the author, the comment and the end.
    public init(silencing alerts: [Alert], as wanted: Silence, sender: AlertSender, existing: [Silence]) {
        // Give alerts with and without `since` separate silences. The Prometheus rules send a member's alert without `since`. A shared
        // silence would have to accept that too, and would no longer be limited to the current outage.
        func kind(_ alert: Alert) -> [String] {
            ["alertname", "cluster", "job"].map { alert.labels[$0] } + [alert.labels["since"].isEmpty ? "" : "since"]
        }
        let kinds: [[String]] = alerts.map(kind)
        var done: [[String]] = []
        for next in kinds where !done.contains(next) {
            done.append(next)
            let alike: [Alert] = zip(alerts, kinds).filter { $1 == next }.map(\.0).sorted { $0.subject < $1.subject }
            for start in stride(from: 0, to: alike.count, by: Self.maximumMembers) {
                var silence: Silence = wanted
                silence.matchers = Self.matchers(of: alike[start...].prefix(Self.maximumMembers), named: next[0], sender.ownOrRules)
                creations.append(silence)
            }
        }
        let subjects: [Alert.Subject] = alerts.map(\.subject).distinct
        for silence in existing where silence.isMade(by: sender) { release(from: silence) { subjects.position(of: $0) != nil } }
    }

    /// Plans to end the silences of the alerts in `scope`. A silence that this cluster did not create is ended only if it covers nothing
    /// outside the scope.
    public init(unsilencing scope: SilenceScope, due: DueAlerts, existing: [Silence], compile: LabelFilter.Compiler) {
        let isAnyDown: Bool = due.groups.contains { $0.first?.name == .serverDown && $0.contains { scope.includes($0.subject) } }
        for silence in existing {
            if silence.isMade(by: due.sender) {
                // If a target in the scope is down, also end the silence of `QuorumMostServersDown`. That silence is justified only while
                // all down targets are silenced.
                release(from: silence) { scope.includes($0) || isAnyDown && $0.name == Alert.Name.mostServersDown.rawValue }
                continue
            }
            let covered: [Alert] = SilenceFilter(silence, compile: compile).covered(among: due).filter { scope.includes($0.subject) }
            guard let first = covered.first else { continue }
            let isNarrow: Bool =
                scope.alertName.map { $0 == silence.alertName }
                ?? silence.members?.allSatisfy { scope.includes(Alert.Subject(name: first.subject.name, member: $0)) } ?? false
            guard isNarrow else {
                kept.append(silence)
                continue
            }
            endings.append(silence.id)
            released += covered.map(\.subject.words)
        }
    }

    /// Removes the steps that are already done, because another Alertmanager has meanwhile passed the same changes on to this one.
    public mutating func subtract(changesFrom before: [Silence], to after: [Silence]) {
        let old: [String] = before.map(\.id).sorted()
        let active: [String] = after.map(\.id).sorted()
        creations.removeAll { wanted in after.contains { old.position(of: $0.id) == nil && $0.isCopy(of: wanted) } }
        endings.removeAll { active.position(of: $0) == nil }
    }

    /// The matchers of a silence for `alerts`.
    ///
    /// The matcher on `since` limits the silence to the current outages, because a later outage has another `since`. The target's other
    /// labels get no matcher. So the silence still holds when those labels change, or when Prometheus sends the alert instead of the
    /// cluster.
    private static func matchers(of alerts: ArraySlice<Alert>, named name: String, _ cluster: Target.Label) -> [Silence.Matcher] {
        let matchers: [Silence.Matcher] = ["alertname", Alert.subjectLabel(of: name), "since", "incident", "cluster", "job"].map { label in
            Silence.Matcher(label, anyOf: alerts.map { $0.labels[label] })
        }
        return matchers.filter { !$0.value.isEmpty || $0.name == "since" && alerts.contains(where: \.isCritical) }
            + [Silence.Matcher(name: cluster.name, value: cluster.value, isRegex: true)]
    }

    /// Removes some subjects from a silence. Alertmanager cannot change matchers, so the silence ends, and the remaining subjects get a new
    /// one.
    private mutating func release(from silence: Silence, where isReleased: (Alert.Subject) -> Bool) {
        guard let name = silence.alertName else { return }
        let subjects: [Alert.Subject] = (silence.members ?? [""]).map { Alert.Subject(name: name, member: $0) }
        let left: [String] = subjects.filter { !isReleased($0) }.map(\.member)
        guard left.count < subjects.count else { return }
        endings.append(silence.id)
        released += subjects.filter(isReleased).map(\.words)
        var rest: Silence = silence
        rest.id = ""
        rest.matchers = silence.matchers.map { $0.name == Alert.subjectLabel(of: name) ? Silence.Matcher($0.name, anyOf: left) : $0 }
        if !left.isEmpty, !creations.contains(where: rest.isCopy) { creations.append(rest) }
    }
}

extension Alert.Subject {
    /// The target or member that the alert is about. Empty if it is about neither.
    var owner: String { Alert.subjectLabel(of: name) == "member" ? member : "" }

    fileprivate var words: String { owner.isEmpty ? name : owner }
}
