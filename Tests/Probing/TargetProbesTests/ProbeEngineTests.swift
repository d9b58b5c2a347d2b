import Dispatch
import RaftCore
import Synchronization
import Testing

@testable import TargetProbes

@Suite(.timeLimit(.minutes(1))) struct ProbeEngineTests {
    @Test func theThreadSleepsUntilThereIsAList() throws {
        let bell = try Bell()
        let engine = ProbeEngine(ProbeLoop.Settings(observer: NodeID(7)), bell: bell, report: { _ in }, notice: { _ in })
        let hasRung = Atomic(false)
        var turns = 0
        DispatchQueue.global().asyncAfter(deadline: .now() + .milliseconds(50)) {
            hasRung.store(true, ordering: .sequentiallyConsistent)
            bell.ring()
        }
        engine.run(
            orders: {
                guard !hasRung.load(ordering: .sequentiallyConsistent) else { return nil }
                turns += 1
                return .some(nil)
            }, results: { _ in })
        #expect(turns == 1)
    }
}
