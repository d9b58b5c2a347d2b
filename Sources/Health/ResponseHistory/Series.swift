import ClusterHealth

/// The number under which the file has a target's counts. A slot is never used again for another target.
typealias Slot = UInt32

/// One target's history: how to recognise the target, and where its counts are.
struct Series: Equatable, Sendable {
    /// The `NameKey` of the target's name.
    var name: UInt64
    /// The target's `Descent.origin`. Nil until a target has continued a series that 2.1 has stored.
    var origin: UInt64?
    /// The slot that gets the target's new counts.
    var slot: Slot
    /// The slots with its older counts, oldest first. It shares them with its twins.
    var closed: [ClosedSlot] = []

    struct ClosedSlot: Equatable, Sendable {
        let slot: Slot
        /// The value of `SeriesIndex.runningHours` when the slot was closed.
        let at: Int64
    }

    /// The stored form has room for three hashes of the probe after the name. The origins follow all series.
    private static let unusedWords: Int = 3

    init(name: UInt64, origin: UInt64?, slot: Slot) {
        self.name = name
        self.origin = origin
        self.slot = slot
    }

    /// A lower number means that the history reaches further back.
    var firstSlot: Slot { closed.first?.slot ?? slot }
    var slots: [Slot] { closed.map(\.slot) + [slot] }

    init(from reader: inout PackedReader) {
        name = reader.word()
        for _ in 0..<Self.unusedWords { _ = reader.word() }
        slot = Slot(reader.number(atMost: Int64(Slot.max)))
        closed = (0..<reader.count()).map { _ in ClosedSlot(slot: Slot(reader.number(atMost: Int64(Slot.max))), at: reader.number()) }
    }

    func pack(into bytes: inout [UInt8]) {
        bytes.pack(word: name)
        for _ in 0..<Self.unusedWords { bytes.pack(word: 0) }
        bytes.pack(Int64(slot))
        bytes.pack(Int64(closed.count))
        for one in closed {
            bytes.pack(Int64(one.slot))
            bytes.pack(one.at)
        }
    }
}
