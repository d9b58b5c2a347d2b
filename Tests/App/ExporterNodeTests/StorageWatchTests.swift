import Synchronization
import TestSupport
import Testing

@testable import ExporterNode

@Suite(.idlePool, .timeLimit(.minutes(5))) struct StorageWatchTests {
    @Test func theMemberIsDegradedUntilItsStoreIsBackAndEachChangeIsLoggedOnce() async {
        let lines = LogLines()
        let answers = Mutex([true, false, false, true, true, false])
        let watch = StorageWatch(file: "/s/quorum.sqlite", logger: lines.logger) { answers.withLock { $0.removeFirst() } }
        var reasons: [[String]] = []
        for _ in 0..<6 { reasons.append(await watch.degradedReasons()) }
        #expect(reasons == [[], ["storage"], ["storage"], [], [], ["storage"]])
        #expect(lines.all.map { $0.prefix { $0 != " " } } == ["error", "notice", "error"], "\(lines.all)")
        #expect(lines.all.allSatisfy { $0.contains("/s/quorum.sqlite ") })
    }

    @Test func aLookThatHangsChangesNothingAndIsNotBegunAgain() async {
        let lines = LogLines()
        let begun = Mutex(0)
        let disk = HangingDisk()
        let watch = StorageWatch(file: "f", logger: lines.logger) {
            begun.withLock { $0 += 1 }
            disk.waitForAnswer()
            return false
        }
        for _ in 0..<100 { #expect(await watch.degradedReasons() == []) }
        #expect(begun.withLock { $0 } == 1)
        disk.release()
        while await watch.degradedReasons() == [] { await Task.yield() }
        #expect(lines.all.count == 1)
    }
}
