import ClusterHealth
import Diagnostics

/// The number under which the file has a target's counts. A slot is never used again for another target.
typealias Slot = UInt32

/// One target's history: how to recognise the target, and where its counts are.
struct Series: Equatable, Sendable {
    var keys: Keys
    /// The slot that gets the target's new counts.
    var slot: Slot
    /// The slots with its older counts, oldest first. It shares them with its twins.
    var closed: [ClosedSlot] = []

    struct ClosedSlot: Equatable, Sendable {
        let slot: Slot
        /// The value of `SeriesIndex.runningHours` when the slot was closed.
        let at: Int64
    }

    /// Hashes of what identifies a target, in the order in which `SeriesIndex` compares them. They are stored.
    struct Keys: Equatable, Sendable {
        var name: UInt64
        /// The address and all settings of the probe. Targets with the same key are twins.
        var probe: UInt64 = 0
        /// Like `probe`, with only `Target.variant` in place of the checks.
        var unchecked: UInt64 = 0
        /// The name and the probe without their secrets, or 0 if the name has no secret.
        var outline: UInt64 = 0

        init(name: String) { self.name = NameKey.of(name) }

        init(_ target: Target) {
            func key(_ parts: [String]) -> UInt64 { NameKey.of(parts.joined(separator: "\n")) }
            self.init(name: target.name)
            let variant: [String] = target.variant.map { "#" + $0 }
            let settings: [String] = [target.probe.label, target.module, target.hostname] + (target.proberNames ?? []) + variant
            unchecked = key([target.address] + settings)
            probe = target.hasChecks ? key([target.address] + settings + target.checkLabels.flatMap { [$0.name, $0.value] }) : unchecked
            guard let name = MaskedName.outline(of: target.name) else { return }
            outline = key([name, Redaction.address(target.address)] + settings)
        }

        fileprivate init(from reader: inout PackedReader) {
            name = reader.word()
            probe = reader.word()
            unchecked = probe ^ reader.word()
            outline = reader.word()
        }
    }

    init(keys: Keys, slot: Slot) {
        self.keys = keys
        self.slot = slot
    }

    /// A lower number means that the history reaches further back.
    var firstSlot: Slot { closed.first?.slot ?? slot }
    var slots: [Slot] { closed.map(\.slot) + [slot] }

    init(from reader: inout PackedReader) {
        keys = Keys(from: &reader)
        slot = Slot(reader.number(atMost: Int64(Slot.max)))
        closed = (0..<reader.count()).map { _ in ClosedSlot(slot: Slot(reader.number(atMost: Int64(Slot.max))), at: reader.number()) }
    }

    func pack(into bytes: inout [UInt8]) {
        for word in [keys.name, keys.probe, keys.probe ^ keys.unchecked, keys.outline] { bytes.pack(word: word) }
        bytes.pack(Int64(slot))
        bytes.pack(Int64(closed.count))
        for one in closed {
            bytes.pack(Int64(one.slot))
            bytes.pack(one.at)
        }
    }
}
