import RaftCore

/// What a row keeps of its `Lineage`, so that a node which catches up by a snapshot knows it too. No digest covers it.
public struct Descent: Equatable, Sendable {
    /// The same for all rows that continue one history, through any number of edits. 0 stands for the `NameKey` of the row's own name.
    public var origin: UInt64
    /// The row that this one has continued or copied when it was added.
    public var predecessor: TargetID?
    /// The listed row whose plans this one takes when that row leaves.
    public var twin: TargetID?

    public init(origin: UInt64 = 0, predecessor: TargetID? = nil, twin: TargetID? = nil) {
        self.origin = origin
        self.predecessor = predecessor
        self.twin = twin
    }
}

extension TargetSet {
    /// The `Descent.origin` of the target at a position. It is never 0.
    public func origin(at position: Int) -> UInt64 {
        rows[position].descent.origin == 0 ? NameKey.of(targets[position].name) : rows[position].descent.origin
    }

    /// The positions of the rows that have a `Descent.twin`, and of those twins.
    var twins: [(newcomer: Int, twin: Int)] {
        rows.indices.compactMap { newcomer in rows[newcomer].descent.twin.flatMap(position(of:)).map { (newcomer, $0) } }
    }

    func id(ofAdded index: Int) -> TargetID { TargetID(lastID.rawValue &+ UInt32(index + 1)) }

    /// For each added target, the position of the target that it continues or copies.
    func predecessors(ofAdded change: TargetSetChange) -> [Int?] {
        guard change.isPaired else { return guessedTwins(ofAdded: change) }
        return change.added.indices.map { change.predecessor(ofAdded: $0).flatMap(position(of:)) }
    }

    /// The descents of the rows after `change`, in their order.
    func descents(after change: TargetSetChange) -> [Descent] {
        let sources: [Int?] = change.isPaired ? predecessors(ofAdded: change) : guessedPredecessors(ofAdded: change)
        var continued: [(former: TargetID, new: TargetID)] = []
        var added: [Descent] = []
        for (index, source) in sources.enumerated() {
            guard let source else {
                added.append(Descent())
                continue
            }
            let former: TargetID = rows[source].id
            var descent: Descent = Descent(origin: origin(at: source), predecessor: former)
            if descent.origin == NameKey.of(change.added[index].name) { descent.origin = 0 }
            if change.removed.position(of: former) != nil {
                descent.twin = rows[source].descent.twin
                continued.append((former, id(ofAdded: index)))
            } else if change.predecessor(ofAdded: index) != nil || targets[source].owner == change.added[index].owner {
                descent.twin = former
            }
            added.append(descent)
        }
        let kept: [Descent] = rows.filter { change.removed.position(of: $0.id) == nil }.map(\.descent)
        // A new target may get the name under which another one's history has begun.
        let origins: [UInt64] = (kept + added).map(\.origin).filter { $0 != 0 }.sorted()
        for index in added.indices where sources[index] == nil && !origins.isEmpty {
            let name: String = change.added[index].name
            if origins.position(of: NameKey.of(name)) != nil { added[index].origin = NameKey.of("\(name)\n\(id(ofAdded: index))") }
        }
        continued.sort { $0.former < $1.former }
        return (kept + added).map { descent in
            guard let twin = descent.twin, change.removed.position(of: twin) != nil else { return descent }
            let next: TargetID? = continued.position(of: twin, by: \.former).map { continued[$0].new }
            return Descent(origin: descent.origin, predecessor: descent.predecessor, twin: next)
        }
    }
}

extension ClusterHealthView {
    /// Pairs each target that the last log entry has added with its `Descent.predecessor`, if it has one.
    ///
    /// - Parameter old: the view before that entry.
    /// - Returns: each new target's position in this view's target set, and its predecessor's position in the old target set.
    public func predecessors(since old: ClusterHealthView) -> [(new: Int, old: Int)] {
        targetSet.rows.enumerated().compactMap { position, row in
            guard row.id > old.targetSet.lastID, let former = row.descent.predecessor else { return nil }
            return old.targetSet.position(of: former).map { (position, $0) }
        }
    }
}
