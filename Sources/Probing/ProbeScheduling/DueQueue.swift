import RaftCore

/// The positions of targets, by the instant at which their next probe is due.
///
/// - Complexity: O(log n) to add a target or to take the first one.
struct DueQueue: Sendable {
    private var items: [Item] = []

    struct Item: Sendable {
        var at: MonotonicInstant
        var position: Int32
    }

    /// The item that is due first; nil if the queue is empty.
    var first: Item? { items.first }

    mutating func removeAll() { items.removeAll(keepingCapacity: true) }

    mutating func add(_ position: Int, at instant: MonotonicInstant) {
        let item = Item(at: instant, position: Int32(position))
        var child = items.count
        items.append(item)
        while child > 0 {
            let parent = (child - 1) / 2
            guard item.at < items[parent].at else { break }
            items[child] = items[parent]
            child = parent
        }
        items[child] = item
    }

    /// Moves each target's due time to the instant that `latest` returns for it, if that instant is earlier.
    ///
    /// - Complexity: O(n log n)
    mutating func bringForward(to latest: (Int, _ due: MonotonicInstant) -> MonotonicInstant) {
        let former = items
        removeAll()
        for item in former { add(Int(item.position), at: min(item.at, latest(Int(item.position), item.at))) }
    }

    mutating func removeFirst() {
        guard let item = items.popLast(), !items.isEmpty else { return }
        var parent = 0
        while true {
            var child = 2 * parent + 1
            guard child < items.count else { break }
            if child + 1 < items.count, items[child + 1].at < items[child].at { child += 1 }
            guard items[child].at < item.at else { break }
            items[parent] = items[child]
            parent = child
        }
        items[parent] = item
    }
}
