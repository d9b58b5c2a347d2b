import ClusterHealth

/// No target pages before its hold has passed, and none waits for its hold any longer. The holds come from the table by which the simulator
/// writes the label `quorum_alert_for`.
struct HoldTruth {
    private let usualMilliseconds: UInt64
    private var lastLook: ClusterTime?
    /// The targets that have waited for their hold at each look since the given time.
    private var waiting: [TargetID: (verdictAt: ClusterTime, since: ClusterTime)] = [:]
    /// The servers that have been in maintenance or behind a twin's alert. Their pages may also wait for a new probe.
    private var excused: Set<Int> = []

    /// The values of the label. An invalid one leaves the usual hold.
    private static let values: [(text: String, milliseconds: UInt64?)] = [("20s", 20_000), ("0s", 0), ("1.5s", 1_500), ("soon", nil)]
    private static let name: String = "quorum_alert_for"
    private static let newProbeMilliseconds: UInt64 = 120_000

    init(usualMilliseconds: UInt64) { self.usualMilliseconds = usualMilliseconds }

    /// One of the values, or no label, in turn.
    static func label(_ number: Int) -> Target.Label? {
        values.dropFirst(number % (values.count + 1)).first.map { Target.Label(name: name, value: $0.text) }
    }

    /// - Parameter view: the view of a leader that proposes a round.
    mutating func look(at view: ClusterHealthView) throws(Violation) {
        guard let time = view.clusterTime, time >= lastLook ?? time else { return }
        let former: [TargetID: (verdictAt: ClusterTime, since: ClusterTime)] = waiting
        lastLook = time
        waiting = [:]
        for (position, target) in view.targetSet.targets.enumerated() {
            let id: TargetID = view.targetSet.rows[position].id
            let outage: Outage.Details? = view.outage(ofTargetAt: position)
            let isExcused: Bool = view.targetSet.maintenance(of: id, at: time) != nil || outage?.wait == .duplicate
            if isExcused { excused.insert(TargetWorld.server(named: target.name)) }
            guard let outage else { continue }
            // A page has the label that the target had when the page became due.
            if let page = outage.page, page.subject.name == target.name, time.millisecondsSince(outage.verdictAt) < hold(of: page.subject) {
                throw Violation("hold", "\(target.name) pages before its hold of \(hold(of: page.subject)) ms has passed")
            }
            guard outage.wait == .hold else { continue }
            let since: ClusterTime = former[id].flatMap { $0.verdictAt == outage.verdictAt ? $0.since : nil } ?? time
            waiting[id] = (outage.verdictAt, since)
            let limit: UInt64 = excused.contains(TargetWorld.server(named: target.name)) ? Self.newProbeMilliseconds : hold(of: target)
            guard time.millisecondsSince(since) < limit else { throw Violation("hold", "\(target.name) still waits after \(limit) ms") }
        }
    }

    private func hold(of target: Target) -> UInt64 {
        let text: String? = target.labels.first { $0.name == Self.name }?.value
        return Self.values.first { $0.text == text }?.milliseconds ?? usualMilliseconds
    }
}
