public import RaftCore

/// A request to change the target set, which is sent to the leader.
public enum TargetSetCommand: Equatable, Sendable {
    /// Reports the content of a node's own target file. The content becomes the active list if the node has reported different content
    /// before, or if no list is active.
    case file(TargetList, of: NodeID, name: String)
    /// Like `file`, but with only the list's digest. If the list would become active, the leader refuses with
    /// `TargetSetRefusal.listNeeded`.
    case offer(ListDigest, of: NodeID)
    /// Reports the content of a node's own target files, with the list that shall be active because of them. A node with `--watch.protect`
    /// sends this instead of `file` and `offer`.
    case edit(ListEdit)
    /// An operator makes a list the active list. `at` is the name of the node that received the command.
    case apply(TargetList, at: String)
    /// An operator puts the named targets in maintenance. A nil maintenance ends their maintenance.
    case maintain([String], Membership.Maintenance?)
    /// A node reports its poll of a `TargetSource`, a Prometheus server from which targets are imported.
    case poll(SourceReport)
    /// An operator removes the `TargetSource` with this name. The targets that only this source lists are removed too.
    case dropSource(String)
    /// An operator plans maintenance.
    case plan(MaintenancePlan)
    /// An operator ends or cancels maintenance, as `MaintenanceEnding` decides.
    case end(MaintenancePlan.Subject, onlyPlans: Bool)
    /// Reports the running and upcoming occurrences of a node's recurring maintenance windows. The leader sets `of` to the sender.
    case windows([MaintenancePlan], of: NodeID? = nil)
    /// An operator adds or ends a notice.
    case notice(Notices.Command)

    /// The target list that the command carries, if any.
    public var list: TargetList? {
        switch self {
        case .file(let list, _, _), .apply(let list, _): list
        case .edit(let edit): edit.list
        case .poll(let report): report.listed
        case .offer, .maintain, .dropSource, .plan, .windows, .end, .notice: nil
        }
    }
}

/// Why a command changes nothing.
public enum TargetSetRefusal: Error, Equatable, Sendable {
    case noSuchTarget(String)
    case notLeader
    /// Too many commands are already waiting.
    case tooMany
    /// The list does not fit into one entry of the log.
    case tooLarge
    /// The members would be unable to decode the list, for example because a text in it is longer than the wire format allows.
    case unreadable(String)
    /// The program of this member is too old for the command.
    case memberTooOld(String)
    /// A target has the same name as a member, so their time series would collide.
    case nameOfMember(String)
    case notInMaintenance(String)
    case noSuchSource(String)
    case tooManySources
    /// The list and the imported targets together exceed the limit. The value is their total.
    case tooManyTargets(Int)
    case tooManyPlans
    case planIsOver
    case noPlanWaiting
    /// The list of an `offer` or an `edit` would become active, so the leader needs the whole list and not only its digest.
    case listNeeded
    case notice(Notices.Refusal)
}

extension TargetSet {
    /// Translates a command into a change of this target set. Returns nil if nothing needs to change.
    ///
    /// `ClusterHealthView.change(for:members:at:wallTime:)` adds what the targets inherit.
    public func change(
        for command: TargetSetCommand, members: Membership?, history: UptimeLedger? = nil, at time: ClusterTime, wallTime: WallTime
    ) throws(TargetSetRefusal) -> TargetSetChange? {
        switch command {
        case .apply(let wanted, let node):
            guard !isActive(wanted.digest) else { return nil }
            return try change(to: wanted, source: node, isByHand: true, members, wallTime)
        case .file(let wanted, let node, let name):
            guard files[node] != wanted.digest else { return nil }
            let isNew: Bool = takesEffect(wanted.digest, of: node)
            var change = isNew ? try change(to: wanted, source: name, isByHand: false, members, wallTime) : TargetSetChange()
            change.file = TargetSetChange.File(node: node, digest: wanted.digest)
            return change
        case .offer(let digest, let node):
            guard files[node] != digest else { return nil }
            guard !takesEffect(digest, of: node) else { throw .listNeeded }
            var change: TargetSetChange = TargetSetChange()
            change.file = TargetSetChange.File(node: node, digest: digest)
            return change
        case .edit(let edit): return try change(for: edit, members, wallTime)
        case .poll(let report): return try change(for: report, members: members, history: history, at: time, wallTime: wallTime)
        case .dropSource(let name): return try change(dropping: name)
        case .maintain(let names, let maintenance):
            guard let first = names.first else { return nil }
            let ids = try ids(of: names)
            if maintenance == nil, ids.allSatisfy({ self.maintenance(of: $0, at: time) == nil }) { throw .notInMaintenance(first) }
            let released: [Int] = maintenance == nil ? ids.compactMap(position(of:)) : []
            var change = self.change(to: schedule.exempting(released.map { targets[$0] })) ?? TargetSetChange()
            change.maintained = ids.map { TargetSetChange.Maintained(target: $0, maintenance: maintenance) }
            return change
        case .plan(let plan): return change(to: try schedule.adding(plan, at: wallTime))
        case .windows(let occurrences, _): return change(to: schedule.replacingWindows(by: occurrences, at: wallTime))
        case .notice(let request):
            var change: TargetSetChange = TargetSetChange()
            change.notices = try notices.applying(request, at: wallTime)
            return change.notices == notices ? nil : change
        case .end(let subject, let onlyPlans):
            let ending = try MaintenanceEnding(of: subject, onlyPlans: onlyPlans, in: self, members: members, at: time)
            let released: TargetSetChange? = try change(for: .maintain(ending.targets, nil), members: members, at: time, wallTime: wallTime)
            guard !ending.cancelled.isEmpty else { return released }
            var left: MaintenanceSchedule = (released?.schedule ?? schedule).cancelling(ending.cancelled)
            // A member's maintenance is stored in the Raft configuration, and one log entry cannot change both that and the target set. So
            // record the maintenance in the cancelled plan's `given`, as if the plan had assigned it. `MaintenancePlanner` then ends it,
            // because the planner ends whatever a cancelled plan has assigned.
            if let own = ending.member.flatMap({ members?.member($0)?.maintenance }) {
                for position in left.plans.indices where left.plans[position].subject == subject && left.plans[position].given != nil {
                    left.plans[position].given = own
                }
            }
            var both: TargetSetChange = released ?? TargetSetChange()
            both.schedule = left
            return both
        }
    }

    /// Returns nil for an edit that no longer fits. Its node sees the new state, and works out another one.
    private func change(for edit: ListEdit, _ members: Membership?, _ wallTime: WallTime) throws(TargetSetRefusal) -> TargetSetChange? {
        guard edit.fits(self) else { return nil }
        var change: TargetSetChange = TargetSetChange()
        if !isActive(edit.result) {
            guard let wanted = edit.list else { throw .listNeeded }
            change = try self.change(to: wanted, source: edit.name, isByHand: false, members, wallTime)
        }
        if files[edit.file.node] != edit.file.digest { change.file = edit.file }
        return change == TargetSetChange() ? nil : change
    }

    private func takesEffect(_ digest: ListDigest, of node: NodeID) -> Bool {
        !isActive(digest) && (list == nil || isEdit(digest, of: node))
    }

    private func isActive(_ wanted: ListDigest) -> Bool {
        guard let active = list?.digest, !active.differs(from: wanted) else { return false }
        return active.sha256 != nil || ListDigest(of: listedTargetsByName) == wanted
    }

    /// Whether the node has earlier reported files with a digest other than `digest`. The caller has checked that `digest` is not that of
    /// the active list.
    private func isEdit(_ digest: ListDigest, of node: NodeID) -> Bool {
        // The second condition catches an edit that an old store has missed. Such a store has only checksums, so it lacks an edit that
        // had the same checksum as the active list.
        files[node].map { $0.differs(from: digest) || list?.digest == ListDigest(checksum: digest.checksum) } ?? false
    }

    private func change(to wanted: MaintenanceSchedule) -> TargetSetChange? {
        var change: TargetSetChange = TargetSetChange()
        change.schedule = wanted
        return wanted == schedule ? nil : change
    }

    /// - Returns: the IDs of the named targets, sorted.
    private func ids(of names: [String]) throws(TargetSetRefusal) -> [TargetID] {
        let wanted = names.sorted()
        let found = targets.indices.filter { wanted.position(of: targets[$0].name) != nil }
        if found.count < names.count {
            let known = found.map { targets[$0].name }.sorted()
            if let missing = wanted.first(where: { known.position(of: $0) == nil }) { throw .noSuchTarget(missing) }
        }
        return found.map { rows[$0].id }
    }

    /// The change that turns the target set's targets into those of `wanted`. An imported target stays, unless the list has a target of the
    /// same name.
    private func change(
        to wanted: TargetList, source: String, isByHand: Bool, _ members: Membership?, _ wallTime: WallTime
    ) throws(TargetSetRefusal) -> TargetSetChange {
        for member in members?.members ?? [] where wanted.contains(member.name) { throw .nameOfMember(member.name) }
        var change = TargetSetChange()
        change.list = TargetSetChange.ListMark(digest: wanted.digest, source: source, isByHand: isByHand, wallTime: wallTime)
        var isWanted: [Bool] = zip(rows, targets).map { $0.isImported && !wanted.contains($1.name) }
        for (target, predecessor) in zip(wanted.targets, predecessors(of: wanted)) {
            guard let position = predecessor, targets[position].keepsRow(as: target) else {
                change.add(target, after: predecessor.map { rows[$0].id })
                continue
            }
            let former = targets[position]
            let row = rows[position]
            isWanted[position] = true
            if max(requiredLevel, wanted.requiredLevel) >= FeatureLevel.modules {
                if former != target { change.updated.append(TargetSetChange.Updated(id: row.id, target: target)) }
                change.set(TargetListing(), of: row)
            } else if former.labels != target.labels {
                change.relabelled.append(TargetSetChange.Relabelled(target: row.id, labels: target.labels))
            }
        }
        change.removed = rows.indices.filter { !isWanted[$0] }.map { rows[$0].id }
        let total = rows.count - change.removed.count + change.added.count
        guard total <= TargetList.maximumTargets else { throw .tooManyTargets(total) }
        change.updated.sort { $0.id < $1.id }
        change.listings.sort { $0.target < $1.target }
        change.relabelled.sort { $0.target < $1.target }
        addTwins(to: &change)
        return change
    }
}

extension TargetList {
    /// - Complexity: O(log n)
    public func contains(_ name: String) -> Bool { targets.position(of: name, by: \.name) != nil }
}
