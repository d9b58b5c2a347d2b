import EventLoops
import Foundation
import Testing

@testable import NameResolution

/// `check_broken_zones.py` has a real node that restarts.
final class OutageFileTests: Sendable {
    private let url = FileManager.default.temporaryDirectory.appending(path: "outage-\(UUID())")

    deinit { try? FileManager.default.removeItem(at: url) }

    private func excuses(_ file: OutageFile, afterMinutes minutes: Int64 = 0) async -> Bool {
        let seenAt: Int64? = await withCheckedContinuation { continuation in file.read { continuation.resume(returning: $0) } }
        var outage = ResolverOutage()
        if let seenAt { outage.recall(seenAt: seenAt) }
        return outage.mayExplainFailure(ofNameRenewedAt: nil, at: MonotonicClock.now + minutes * 60 * MonotonicClock.second)
    }

    @Test func onlyAWrittenOutageExcuses() async {
        let file = OutageFile(path: url.path)
        #expect(await excuses(file) == false)
        file.write()
        #expect(await excuses(file))
    }

    @Test(arguments: [(5, 0, true), (5, 11, false), (17, 0, false), (-600, 0, false)] as [(Int64, Int64, Bool)])
    func aRestartDoesNotProlongTheExcuse(minutesAgo: Int64, minutesLater: Int64, isExcused: Bool) async throws {
        try Data(String(MonotonicClock.wallMilliseconds - minutesAgo * 60_000).utf8).write(to: url)
        #expect(await excuses(OutageFile(path: url.path), afterMinutes: minutesLater) == isExcused)
    }

    @Test(arguments: ["", "soon", "\(Int64.min)", "\(Int64.max)"]) func aDamagedFileExcusesNothing(text: String) async throws {
        try Data(text.utf8).write(to: url)
        #expect(await excuses(OutageFile(path: url.path)) == false)
    }
}
