import RaftCore
import Testing

@testable import ClusterHealth

@Suite struct NoticeTests {
    private var notices: Notices = Notices()

    private func wall(_ seconds: Int64) -> WallTime { WallTime(milliseconds: seconds * 1_000) }

    private func active(at seconds: Int64) -> [UInt32] { notices.all.filter { $0.isActive(at: wall(seconds)) }.map(\.id) }

    private mutating func add(_ text: String, for length: UInt32? = nil, at seconds: Int64 = 0) throws(TargetSetRefusal) {
        notices = try notices.applying(.add(text: text, target: "", seconds: length), at: wall(seconds))
    }

    private mutating func end(_ id: UInt32?, deletes: Bool = false, at seconds: Int64 = 0) throws(TargetSetRefusal) {
        notices = try notices.applying(.end(id: id, deletes: deletes), at: wall(seconds))
    }

    @Test mutating func `a notice ends by its time or by hand, and a repeated one only gets another end`() throws {
        try add("a", for: 10)
        try add("b")
        try add("a", for: 20, at: 5)
        #expect([24, 25].map(active) == [[1, 2], [2]])
        #expect(throws: TargetSetRefusal.notice(.ambiguous([1, 2]))) { try end(nil) }
        try end(nil, at: 30)
        #expect(notices.all.map(\.end) == [wall(25), wall(30)])
        // The next leader's clock is behind.
        #expect(active(at: 29) == [])
        #expect(throws: TargetSetRefusal.notice(.notActive(id: 2))) { try end(2, at: 31) }
        #expect(notices.kept(at: wall(90 * 86_400 + 26)).map(\.id) == [2])
    }

    @Test mutating func `an ended notice can be deleted, and its ID is not used again`() throws {
        try add("a")
        try end(1)
        #expect(throws: TargetSetRefusal.notice(.notActive(id: nil))) { try end(nil, deletes: true) }
        try end(1, deletes: true)
        try add("a")
        #expect(notices.all.map(\.id) == [2])
    }

    @Test mutating func `their number is limited, and an active one is never dropped`() throws {
        try add("first")
        for second in Int64(0)..<60 { try add("brief", for: 1, at: second) }
        #expect(notices.all.map(\.id) == [1] + Array(UInt32(13)...61))
        for text in ["b", "c", "d", "e"] { try add(text, at: 60) }
        #expect(throws: TargetSetRefusal.notice(.tooMany)) { try add("f", at: 60) }
    }
}
