import RaftCore

/// Chooses the label `member` of a page that becomes due. That is the target's name, unless the name has passed to it from another entry
/// that has paged under it.
///
///     db         lab    pages as db, and lab silences that
///     db#shop    shop   is down too, and waits for a longer hold
///
/// When lab's entry is deleted, shop's is called `db`. Its page gets the member `db#shop`, because lab's silence would mute `db`.
struct PageMembers {
    /// The pages under a name that their target no longer has, sorted by that name.
    private var pages: [(subject: Target, closedIn: WallTime?)] = []

    /// - Complexity: O(open outages + closed pages × log targets)
    init(_ view: ClusterHealthView) {
        guard let ledger = view.uptime?.targets else { return }
        let targetSet: TargetSet = view.targetSet
        var found: [(subject: Target, closedIn: WallTime?)] = []
        ledger.forEachOpen(in: targetSet) { index, position in
            guard let subject = ledger.tracks[index].details?.page?.subject else { return }
            if subject.name != targetSet.targets[position].name { found.append((subject, nil)) }
        }
        for closed in ledger.closedPages {
            let position: Int? = targetSet.position(of: TargetID(UInt32(truncatingIfNeeded: closed.owner)))
            guard let subject = closed.details.page?.subject, subject.name != position.map({ targetSet.targets[$0].name }) else { continue }
            found.append((subject, closed.details.incident))
        }
        pages = found.sorted { $0.subject.name < $1.subject.name }
    }

    func member(of target: Target, id: TargetID, incident: WallTime) -> String {
        let namesakes = pages[pages.firstPosition { $0.subject.name < target.name }...].prefix { $0.subject.name == target.name }
        // A silence is for one incident, and outlasts the page that it was made for.
        let isTaken: Bool = namesakes.contains { $0.closedIn == nil || ($0.closedIn == incident && $0.subject.owner != target.owner) }
        guard isTaken else { return target.name }
        return target.name + (target.ownerSuffix.isEmpty ? "#\(id.rawValue)" : target.ownerSuffix)
    }
}
