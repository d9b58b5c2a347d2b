/// The frames that wait for one peer, bounded in number and bytes.
///
/// A full queue first drops its oldest expendable frame, such as a ping or a heartbeat, which the next one supersedes anyway. If no frame
/// is expendable, the queue drops its oldest frame. That is safe because Raft resends what is lost, and newer frames are more useful.
struct OutboundQueue {
    private var items: [Item] = []
    private var expendables = 0
    private(set) var bytes = 0
    private let maximumFrames: Int
    private let maximumBytes: Int

    struct Item {
        var buffer: [UInt8]
        var expendable: Bool
        /// Whether the frame is sent in slices, as a `PacedFrame`.
        var isPaced: Bool = false
    }

    init(maximumFrames: Int, maximumBytes: Int) {
        self.maximumFrames = maximumFrames
        self.maximumBytes = maximumBytes
    }

    var count: Int { items.count }
    var isFirstPaced: Bool { items.first?.isPaced ?? false }

    /// Adds a frame at the end. O(1), or O(count) when the queue is full.
    ///
    /// - Returns: how many frames were dropped. If the new frame alone exceeds `maximumBytes`, only that frame is dropped.
    mutating func append(_ item: Item) -> Int {
        guard item.buffer.count <= maximumBytes else { return 1 }
        var dropped = 0
        while items.count >= maximumFrames || bytes + item.buffer.count > maximumBytes {
            dropOldest()
            dropped += 1
        }
        items.append(item)
        bytes += item.buffer.count
        if item.expendable { expendables += 1 }
        return dropped
    }

    /// Takes the frame at the front.
    mutating func popFirst() -> [UInt8]? {
        guard !items.isEmpty else { return nil }
        let item = items.removeFirst()
        forget(item)
        return item.buffer
    }

    /// Empties the queue.
    ///
    /// - Returns: how many frames were dropped.
    mutating func removeAll() -> Int {
        let dropped = items.count
        items.removeAll()
        expendables = 0
        bytes = 0
        return dropped
    }

    private mutating func dropOldest() {
        if expendables > 0, let position = items.firstIndex(where: \.expendable) {
            forget(items.remove(at: position))
        } else if !items.isEmpty {
            forget(items.removeFirst())
        }
    }

    private mutating func forget(_ item: Item) {
        bytes -= item.buffer.count
        if item.expendable { expendables -= 1 }
    }
}
