public import ClusterHealth
import RaftCore
public import StatusDocuments

/// All alerts about members and targets that are due in a view. The cluster's posts and the metric `quorum_alert_due` both render this
/// list.
///
///     let due = DueList(reading, outages, isProbed: { _ in true })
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
    /// The positions of the targets whose alerts fire, ascending.
    private var paging: [Int] = []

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
        public let target: PublishedTarget
        public let title: String
        /// The values for the labels of the outage's alert. If the view has not stored them yet, they are made from the target as it is
        /// now.
        public let page: Outage.Page
    }

    public struct Warning: Equatable, Sendable {
        public let row: WarningRow
        public let position: Int
        public let target: PublishedTarget
        public let title: String
        /// For a target that waits for its parent, a description of that parent, such as `gateway, which is down too`.
        public let parent: String?
    }

    /// A predicate on an outage. It also gets the name of the outage's alert, and the value of that alert's label `member`.
    public typealias OutageTest = (_ alert: String, _ member: String, Outage.Details) -> Bool

    /// - Parameters:
    ///   - isProbed: whether this node has finished a probe of the target.
    ///   - firesAlready: whether an outage's alert is already firing, although an old store has no record of that. The outage is then
    ///     listed even if the view does not say that its alert is due.
    ///   - listsWaitingPages: whether to also list the outages whose alerts are not due yet.
    /// - Complexity: O(targets that are not healthy), unless most are unknown.
    public init(
        _ reading: ViewReading, _ open: OpenOutages, isProbed: (TargetStatus) -> Bool,
        firesAlready: OutageTest = { _, _, _ in false }, listsWaitingPages: Bool = false
    ) {
        listMembers(reading, open) { listsWaitingPages || firesAlready(DueAlert.nodeDown, $0, $1) }
        for item in open.targets {
            let status: TargetStatus = reading[item.position]
            guard status.state != .maintenance else { continue }
            let outage: Outage.Details = item.details
            let pages: Bool = outage.page != nil || firesAlready(DueAlert.serverDown, status.name, outage)
            if pages { paging.append(item.position) }
            guard pages || listsWaitingPages else { continue }
            let page: Outage.Page =
                outage.page ?? Outage.Page(of: status.target, since: outage.since, dueAt: outage.since, isMasked: !pages)
            targets.append(TargetDown(item: item, target: status.published, title: status.title, page: page))
        }
        listMissingData(reading, isProbed: isProbed)
        warnings = Self.warnings(reading, open, pages: pages)
    }

    /// The list of another reading, with which this list's own has `hasSameTargetOutages`. It costs no pass over the targets' outages.
    ///
    /// - Precondition: this list was made without `firesAlready` and `listsWaitingPages`.
    public func following(_ reading: ViewReading, _ open: OpenOutages, isProbed: (TargetStatus) -> Bool) -> DueList {
        var next: DueList = self
        next.listMembers(reading, open) { _, _ in false }
        next.listMissingData(reading, isProbed: isProbed)
        return next
    }

    private func pages(_ status: TargetStatus) -> Bool { paging.position(of: status.position) != nil }

    private mutating func listMembers(_ reading: ViewReading, _ open: OpenOutages, isListedEarly: (String, Outage.Details) -> Bool) {
        members = []
        for (id, row) in reading.view.rows where row.state != .maintenance {
            guard let outage = open.members[id], !members.contains(where: { $0.member.name == row.name }),
                outage.page != nil || isListedEarly(row.name, outage)
            else { continue }
            let member: Target = Target(name: row.name, address: row.address)
            members.append(MemberDown(member: member, outage: outage, isBack: row.flapping && row.respondsAgain))
        }
        members.sort { $0.member.name < $1.member.name }
    }

    private mutating func listMissingData(_ reading: ViewReading, isProbed: (TargetStatus) -> Bool) {
        let lost: [ProberLoss] = reading.overview.count(.unknown) > 0 ? reading.view.proberLosses : []
        losses = lost.filter { !$0.isPlanned }.map { DueAlert($0, in: reading) }
        unwatched = reading.lacksMostData(besides: lost, isDown: pages, isProbed: isProbed) ? DueAlert.unwatched : nil
    }

    private static func warnings(_ reading: ViewReading, _ open: OpenOutages, pages: (TargetStatus) -> Bool) -> [Warning] {
        var found: [Warning] = []
        for position in reading.troubled {
            let status: TargetStatus = reading[position]
            func add(_ row: WarningRow, parent: String? = nil) {
                found.append(Warning(row: row, position: position, target: status.published, title: status.title, parent: parent))
            }
            if !pages(status) {
                if status.isFlapping { add(.flapping) }
                if open.details(at: position)?.hasWaitedLong == true { add(.waiting, parent: parent(of: status, reading, open)) }
            }
            if !status.warnings.isEmpty { for row in status.warnings.labels.compactMap(WarningRow.of) { add(row) } }
        }
        return found
    }

    /// Describes the parent that holds back a target's page. If the parent has just recovered or is being probed, the text is only its
    /// title.
    private static func parent(of status: TargetStatus, _ reading: ViewReading, _ open: OpenOutages) -> String {
        guard let awaited = open.awaitedParent(of: status.position, in: reading.view) else {
            return status.parent?.title ?? "its former parent"
        }
        return "\(reading[awaited.position].title), which is \(awaited.isInMaintenance ? "in maintenance" : "down too")"
    }
}
