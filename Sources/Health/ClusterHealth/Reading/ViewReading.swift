/// One view as all outlets read it: a `TargetStatus` for each target, in the order of the target set.
///
///     let reading = ViewReading(view, titles: titles, after: former)
///     for status in reading where status.state == .down { print(status.title, status.published.address) }
///
/// The metrics, the documents, the alerts, the public page, `/probe` and the events only format a reading, so they agree on what they say.
/// A reading never changes, and threads can share it.
public final class ViewReading: RandomAccessCollection, Sendable {
    public let view: ClusterHealthView
    /// Counts, filters and groups the targets.
    public let overview: TargetSetOverview
    /// The positions of the targets that are flapping, whatever their state, ascending.
    public let flapping: [Int]
    /// The positions of the targets in maintenance, ascending.
    public let maintained: [Int]
    /// The positions of the targets outside maintenance that are not simply up, or have a warning, ascending.
    public let troubled: [Int]
    /// The view's `targetsResumedAt`.
    public let resumedAt: WallTime?
    /// The time of the view's last round, or 0 before the first one.
    let time: ClusterTime
    /// Each target's title and published form. Nil for a reading without titles.
    let list: (titles: [String], published: [PublishedTarget])?

    /// - Parameters:
    ///   - titles: the title of each target, by position. Pass nil if few targets will be shown, or none. Each target is then called by its
    ///     name, and is masked only when it is shown.
    ///   - former: the reading of any other view. What has not changed since then is taken from it.
    /// - Complexity: O(targets), with a small constant unless the list has changed. If the whole target set is unchanged, O(targets that
    ///   are flapping or in maintenance).
    public init(_ view: ClusterHealthView, titles: [String]? = nil, after former: ViewReading? = nil) {
        let targetSet: TargetSet = view.targetSet
        let time: ClusterTime = view.clusterTime ?? ClusterTime(milliseconds: 0)
        self.view = view
        self.time = time
        resumedAt = view.targetsResumedAt
        // These comparisons take constant time for what is unchanged, because the arrays then share their storage.
        let published: [PublishedTarget]? = former?.view.targetSet.targets == targetSet.targets ? former?.list?.published : nil
        list = titles.map { ($0, published ?? targetSet.targets.map(PublishedTarget.init)) }
        if let former, former.view.targetSet == targetSet, former.lasts(until: time) {
            overview = former.overview
            flapping = former.flapping
            maintained = former.maintained
            troubled = former.troubled
        } else {
            overview = TargetSetOverview(targetSet, at: time)
            let states: [TargetState] = overview.states
            let warnings: [TargetWarnings] = overview.warnings
            flapping = states.indices.filter { targetSet.rows[$0].isFlapping(at: time) }
            maintained = overview.count(.maintenance) == 0 ? [] : states.indices.filter { states[$0] == .maintenance }
            troubled = states.indices.filter { states[$0] != .maintenance && (states[$0] != .up || !warnings[$0].isEmpty) }
        }
    }

    public var startIndex: Int { 0 }
    public var endIndex: Int { overview.states.count }

    public subscript(position: Int) -> TargetStatus { TargetStatus(reading: self, position: position) }

    /// Whether no target can get a verdict, so that all targets outside maintenance are unknown.
    public var isBlind: Bool { view.targetSet.isBlind }

    /// Nil if no target has this ID.
    ///
    /// - Complexity: O(log targets)
    public func status(of id: TargetID) -> TargetStatus? { view.targetSet.position(of: id).map { self[$0] } }

    /// The targets of both readings whose verdict or mark of missing data may differ between them.
    ///
    /// - Complexity: O(targets × log targets)
    public func changes(since former: ViewReading) -> [(former: TargetStatus, present: TargetStatus)] {
        view.targetSet.rows.enumerated().compactMap { position, row in
            guard let place = former.view.targetSet.position(of: row.id), former.view.targetSet.rows[place] != row else { return nil }
            return (former[place], self[position])
        }
    }

    /// Whether both readings have the same target set in the same states. This takes constant time if one was taken from the other.
    public func hasSameStates(as other: ViewReading) -> Bool {
        view.targetSet.revision == other.view.targetSet.revision && overview.states == other.overview.states
            && view.targetSet == other.view.targetSet
    }

    /// Whether both readings also agree on the targets' titles, flapping and outages, and on the members' names.
    public func hasSameTargetOutages(as other: ViewReading) -> Bool {
        guard hasSameStates(as: other), flapping == other.flapping, list?.titles == other.list?.titles else { return false }
        return OutageInputs(view).map { $0 == OutageInputs(other.view) } ?? false
    }

    /// Whether the states of an unchanged target set are still the same at `later`. Time alone only ends maintenance and flapping.
    private func lasts(until later: ClusterTime) -> Bool {
        later >= time && flapping.allSatisfy { view.targetSet.rows[$0].isFlapping(at: later) }
            && view.targetSet.maintained.allSatisfy { $0.maintenance?.holds(at: time) == $0.maintenance?.holds(at: later) }
    }
}
