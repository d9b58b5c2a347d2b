import Foundation
import Synchronization
import Testing

@testable import DocumentFiles

@Suite struct FileChangesTests {
    /// Writes one file in virtual time. A tick is the pause between two looks, and a poll comes every 50 ticks.
    private final class Generator: Sendable {
        let path = FileManager.default.temporaryDirectory.appending(path: "changes-\(UUID())").path
        private let ticks = Mutex(0)
        private let content: @Sendable (Int) -> String?

        /// - Parameter content: what is written at a tick, if anything.
        init(_ content: @escaping @Sendable (Int) -> String?) { self.content = content }

        deinit { try? FileManager.default.removeItem(atPath: path) }

        func tick() {
            let now = ticks.withLock { ticks in
                ticks += 1
                return ticks
            }
            guard let text = content(now) else { return }
            // Keep the former files, so that the kernel's coarse clock and a reused inode cannot hide a change.
            let kept = "\(path)-\(now)"
            #expect(throws: Never.self) {
                try FileManager.default.linkItem(atPath: path, toPath: kept)
                try Data(text.utf8).write(to: URL(filePath: path), options: .atomic)
            }
        }

        func readings(polls: Int) throws -> [String] {
            try Data("old".utf8).write(to: URL(filePath: path))
            defer { for kept in FilePattern.matches(path + "-*") { try? FileManager.default.removeItem(atPath: kept) } }
            var changes = FileChanges { self.tick() }
            return try (0..<polls).compactMap { _ in
                defer { for _ in 0..<50 { tick() } }
                return try changes.poll { [path] }.map { String(decoding: try $0.text(of: path), as: UTF8.self) }
            }
        }
    }

    @Test(arguments: [7, 25, 40, 50]) func `each content of a file that is always replaced is read once`(period: Int) throws {
        let generator = Generator { $0 % period != 0 ? nil : $0 < 400 ? "a" : "a, b" }
        #expect(try generator.readings(polls: 16) == ["old", "a", "a, b"])
    }

    @Test func `a file that is replaced with the content that was read is not read again`() throws {
        #expect(try Generator { $0 % 40 == 0 ? "old" : nil }.readings(polls: 10) == ["old"])
    }

    /// With a period of 50, every poll meets the same half.
    @Test(arguments: [20, 40, 50], [1, 10, 19])
    func `half of a file is never read`(period: Int, wholeTicks: Int) throws {
        let generator = Generator { $0 % period == 5 ? "a, b" : $0 % period == (5 + wholeTicks) % period ? "a" : nil }
        #expect(try generator.readings(polls: 20).filter { $0 != "a, b" } == ["old"])
    }

    @Test func `a file is read although a look meets it while it is written again`() throws {
        #expect(try Generator { [30: "", 31: "a", 32: "a, b"][$0 % 40] }.readings(polls: 10) == ["old", "a, b"])
    }

    @Test func `a file that keeps growing is read when it is finished`() throws {
        let generator = Generator { $0 % 40 == 0 && $0 <= 400 ? String(repeating: "x", count: $0 / 40) : nil }
        #expect(try generator.readings(polls: 12) == ["old", "xxxxxxxxxx"])
    }
}
