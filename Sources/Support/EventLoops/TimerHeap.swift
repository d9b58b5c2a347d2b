/// A min-heap of timers by deadline. Adding or removing any timer is O(log n), so a cancelled timer is removed at once, and neither holds
/// memory nor wakes the loop.
struct TimerHeap {
    private var timers: [IOLoop.Timer] = []

    var first: IOLoop.Timer? { timers.first }

    mutating func add(_ timer: IOLoop.Timer) {
        timer.position = timers.count
        timers.append(timer)
        settle(timers.count - 1)
    }

    mutating func remove(_ timer: IOLoop.Timer) {
        guard let position = timer.position else { return }
        exchange(position, timers.count - 1)
        timers.removeLast()
        timer.position = nil
        if position < timers.count { settle(position) }
    }

    private mutating func settle(_ start: Int) {
        var position = start
        while position > 0, timers[position].deadline < timers[(position - 1) / 2].deadline {
            exchange(position, (position - 1) / 2)
            position = (position - 1) / 2
        }
        while 2 * position + 1 < timers.count {
            var child = 2 * position + 1
            if child + 1 < timers.count, timers[child + 1].deadline < timers[child].deadline { child += 1 }
            guard timers[child].deadline < timers[position].deadline else { return }
            exchange(position, child)
            position = child
        }
    }

    private mutating func exchange(_ one: Int, _ other: Int) {
        timers.swapAt(one, other)
        timers[one].position = one
        timers[other].position = other
    }
}
