public import ClusterHealth
import RaftCore
public import StatusDocuments

/// All alerts about members and targets that are due in a view. The cluster's posts and the metric `quorum_alert_due` both render this
/// list.
///
///     let due = DueList(view, overview, outages, titles: titles, isProbed: { _ in true })
///     for alert in due.targets.map(DueAlert.init) { print(alert.name, alert.summary) }
///
/// An outage is listed once its hold has passed. Any other problem is listed as soon as it begins, so the user of the list must decide how
/// long to wait before alerting. An item builds its labels and texts only on demand, because the leader may list thousands of outages each
/// second.
public struct DueList: Sendable {
    /// The members that are down, sorted by name.
    public private(set) var members: [MemberDown] = []
    /// The targets that are down. This array and `warnings` are in the order of the target set.
    public private(set) var targets: [TargetDown] = []
    public private(set) var losses: [DueAlert] = []
    /// The alert `QuorumServersUnwatched`, if it is due.
    public private(set) var unwatched: DueAlert?
    public private(set) var warnings: [Warning] = []

    public struct MemberDown: Sendable {
        public let member: Target
        public let outage: Outage.Details
        /// Whether the member is flapping and responds again. Its alert then says so. This is false for a member that is not flapping,
        /// because such a member counts as up a moment after it responds, so its alert need not change.
        public let isBack: Bool
    }

    public struct TargetDown: Equatable, Sendable {
        public let item: OpenOutages.Item
        /// The target as it is now.
        public let target: Target
        public let title: String
        /// The values for the labels of the outage's alert. If the view has not stored them yet, they are made from the target as it is
        /// now.
        public let page: Outage.Page
    }

    public struct Warning: Equatable, Sendable {
        public let row: WarningRow
        public let position: Int
        public let target: Target
        public let title: String
        /// For a target that waits for its parent, a description of that parent, such as `gateway, which is down too`.
        public let parent: String?
    }

    /// A predicate on an outage. It also gets the name of the outage's alert, and the value of that alert's label `member`.
    public typealias OutageTest = (_ alert: String, _ member: String, Outage.Details) -> Bool

    /// - Parameters:
    ///   - titles: the title of each target, by position.
    ///   - isProbed: whether this node has finished a probe of the target at a position.
    ///   - firesAlready: whether an outage's alert is already firing, although an old store has no record of that. The outage is then
    ///     listed even if the view does not say that its alert is due.
    ///   - listsWaitingPages: whether to also list the outages whose alerts are not due yet.
    /// - Complexity: O(targets), with a small constant for the healthy ones.
    public init(
        _ view: ClusterHealthView, _ overview: TargetSetOverview, _ open: OpenOutages, titles: [String], isProbed: (Int) -> Bool,
        firesAlready: OutageTest = { _, _, _ in false }, listsWaitingPages: Bool = false
    ) {
        for (id, row) in view.rows where row.state != .maintenance {
            guard let outage = open.members[id], !members.contains(where: { $0.member.name == row.name }),
                outage.page != nil || listsWaitingPages || firesAlready(DueAlert.nodeDown, row.name, outage)
            else { continue }
            let member: Target = Target(name: row.name, address: row.address)
            members.append(MemberDown(member: member, outage: outage, isBack: row.flapping && row.respondsAgain))
        }
        members.sort { $0.member.name < $1.member.name }
        var paging: [Int] = []
        for item in open.targets where overview.states[item.position] != .maintenance {
            let outage: Outage.Details = item.details
            let target: Target = view.targetSet.targets[item.position]
            let pages: Bool = outage.page != nil || firesAlready(DueAlert.serverDown, target.name, outage)
            if pages { paging.append(item.position) }
            guard pages || listsWaitingPages else { continue }
            let page: Outage.Page = outage.page ?? Outage.Page(of: target, since: outage.since, dueAt: outage.since)
            targets.append(TargetDown(item: item, target: target, title: titles[item.position], page: page))
        }
        func pages(_ position: Int) -> Bool { paging.position(of: position) != nil }
        let lost: [ProberLoss] = overview.count(.unknown) > 0 ? view.proberLosses : []
        losses = lost.filter { !$0.isPlanned }.map { DueAlert($0, titles: titles) }
        unwatched = view.lacksMostData(overview, besides: lost, isDown: pages, isProbed: isProbed) ? DueAlert.unwatched : nil
        warnings = Self.warnings(view, overview, open, titles: titles, pages: pages)
    }

    private static func warnings(
        _ view: ClusterHealthView, _ overview: TargetSetOverview, _ open: OpenOutages, titles: [String], pages: (Int) -> Bool
    ) -> [Warning] {
        guard let time = view.clusterTime else { return [] }
        var found: [Warning] = []
        let states: [TargetState] = overview.states
        let raised: [TargetWarnings] = overview.warnings
        for position in states.indices where states[position] != .maintenance && (states[position] != .up || !raised[position].isEmpty) {
            func add(_ row: WarningRow, parent: String? = nil) {
                let target: Target = view.targetSet.targets[position]
                found.append(Warning(row: row, position: position, target: target, title: titles[position], parent: parent))
            }
            if !pages(position) {
                if view.targetSet.rows[position].isFlapping(at: time) { add(.flapping) }
                if open.details(at: position)?.hasWaitedLong == true { add(.waiting, parent: parent(of: position, view, open, titles)) }
            }
            if !raised[position].isEmpty { for row in raised[position].labels.compactMap(WarningRow.of) { add(row) } }
        }
        return found
    }

    /// Describes the parent that holds back a target's page. If the parent has just recovered or is being probed, the text is only its
    /// title.
    private static func parent(of position: Int, _ view: ClusterHealthView, _ open: OpenOutages, _ titles: [String]) -> String {
        guard let awaited = open.awaitedParent(of: position, in: view) else {
            return view.targetSet.dependencies.parent(of: position).map { titles[$0] } ?? "its former parent"
        }
        return "\(titles[awaited.position]), which is \(awaited.isInMaintenance ? "in maintenance" : "down too")"
    }
}
