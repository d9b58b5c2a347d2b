import Glibc
import RaftCore

/// One probe under way: its slot in the table, and a number that the slot's earlier probes did not have.
struct ProbeKey: Equatable {
    var slot: UInt32
    var generation: UInt32

    var word: UInt64 { UInt64(generation) << 32 | UInt64(slot) }

    init(slot: Int, generation: UInt32) {
        self.slot = UInt32(slot)
        self.generation = generation
    }

    init(word: UInt64) {
        slot = UInt32(truncatingIfNeeded: word)
        generation = UInt32(truncatingIfNeeded: word >> 32)
    }
}

/// The owner of a socket that is ready, as the kernel hands it back.
enum EventSource {
    case probe(ProbeKey)
    /// Another thread has something to say.
    case inbox
    case echoes(isIPv6: Bool)
    /// A socket of the name lookups.
    case names(Int32)

    /// The lower half of the words for the sockets of the name lookups. Their numbers are the upper half.
    static let namesSlot = UInt32.max
    private static let (inboxSlot, echoSlot, echo6Slot) = (UInt32.max - 1, UInt32.max - 2, UInt32.max - 3)

    var word: UInt64 {
        switch self {
        case .probe(let key): key.word
        case .inbox: UInt64(EventSource.inboxSlot)
        case .echoes(let isIPv6): UInt64(isIPv6 ? EventSource.echo6Slot : EventSource.echoSlot)
        case .names(let socket): UInt64(UInt32(bitPattern: socket)) << 32 | UInt64(EventSource.namesSlot)
        }
    }

    init(word: UInt64) {
        switch UInt32(truncatingIfNeeded: word) {
        case EventSource.inboxSlot: self = .inbox
        case EventSource.echoSlot: self = .echoes(isIPv6: false)
        case EventSource.echo6Slot: self = .echoes(isIPv6: true)
        case EventSource.namesSlot: self = .names(Int32(bitPattern: UInt32(truncatingIfNeeded: word >> 32)))
        default: self = .probe(ProbeKey(word: word))
        }
    }
}

enum MonotonicClock {
    /// In nanoseconds.
    static var now: Int64 { read(CLOCK_MONOTONIC) }
    static var wallMilliseconds: Int64 { read(CLOCK_REALTIME) / 1_000_000 }

    private static func read(_ clock: clockid_t) -> Int64 {
        var time = timespec()
        let status = unsafe clock_gettime(clock, &time)
        invariant(status == 0, "clock_gettime(\(clock)) failed with errno \(errno)")
        return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
    }
}
