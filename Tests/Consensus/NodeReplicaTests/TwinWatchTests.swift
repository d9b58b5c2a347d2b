import RaftCore
import Testing

@testable import NodeReplica

struct TwinWatchTests {
    private let node = NodeID(2)
    private let one = BootID(1)
    private let other = BootID(2)

    @Test func `a node that starts again and again is one process`() {
        var watch = TwinWatch()
        let told = (UInt64(1)...200).map {
            watch.replaced(node, boot: BootID($0), by: BootID($0 + 1), at: MonotonicInstant(nanoseconds: 0))
        }
        #expect(!told.contains(true))
    }

    @Test func `a dead process may seem to return once, but not twice`() {
        var watch = TwinWatch()
        let replacements = [(one, other), (other, one), (one, other), (other, one)]
        let told = replacements.map { watch.replaced(node, boot: $0.0, by: $0.1, at: MonotonicInstant(nanoseconds: 0)) }
        #expect(told == [false, false, false, true])
    }

    @Test func `boots that alternate are two processes, and it is said every ten minutes`() {
        var watch = TwinWatch()
        let told = (0..<60).filter { minute in
            let (boot, older) = minute % 2 == 0 ? (other, one) : (one, other)
            return watch.replaced(node, boot: older, by: boot, at: MonotonicInstant(nanoseconds: Int64(minute) * 60_000_000_000))
        }
        #expect(told == [3, 13, 23, 33, 43, 53])
    }
}
