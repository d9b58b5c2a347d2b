import NodeReplica
import RaftCore
import TestSupport
import Testing

@testable import ExporterNode

/// The tasks that wait for an answer of the node.
@Suite(.idlePool, .timeLimit(.minutes(5))) struct AskersTests {
    @Test func eachAskerGetsTheAnswerToItsQuestion() async {
        var askers = Askers()
        let proof = await withCheckedContinuation { askers.answer(askers.add(.proof($0)), .proof(.failed(.stale))) }
        #expect(proof == .failed(.stale))
        let command = await withCheckedContinuation { askers.answer(askers.add(.command($0)), .command(.done(LogIndex(7)))) }
        #expect(command == .done(LogIndex(7)))
        let lookup = await withCheckedContinuation { askers.answer(askers.add(.lookup($0)), .lookup(.nothing("gone"))) }
        #expect(lookup == .nothing("gone"))
        await withCheckedContinuation { askers.answer(askers.add(.stop($0)), .stopped) }
    }

    @Test func theEndOfTheNodeAnswersEveryone() async {
        let proof = await withCheckedContinuation { end($0) { .proof($0) } }
        #expect(proof == .failed(.leadershipLost))
        let command = await withCheckedContinuation { end($0) { .command($0) } }
        #expect(command == .unknown(OperatorWords.leaderLost), "it may have been done")
        let lookup = await withCheckedContinuation { end($0) { .lookup($0) } }
        #expect(lookup == .nothing("this node is stopping"))
        await withCheckedContinuation { end($0) { .stop($0) } }
    }

    private func end<Answer>(
        _ continuation: CheckedContinuation<Answer, Never>, _ asker: (CheckedContinuation<Answer, Never>) -> Askers.Asker
    ) {
        var askers = Askers()
        _ = askers.add(asker(continuation))
        #expect(!askers.isClosed)
        askers.close()
        #expect(askers.isClosed)
    }

    /// A second answer to the same question, or one to a question that nobody asked, would end the process.
    @Test func anAnnouncedStopAnswersThoseWhoWaitForItAndOnlyOnce() async {
        var askers = Askers()
        let outcome = await withCheckedContinuation { (command: CheckedContinuation<OperatorOutcome, Never>) in
            let ticket = askers.add(.command(command))
            askers.answerStops()
            askers.answer(ticket + 1, .none)
            askers.answer(ticket, .command(.refused("later")))
            askers.answer(ticket, .command(.refused("again")))
        }
        #expect(outcome == .refused("later"))
        await withCheckedContinuation { stop in
            let ticket = askers.add(.stop(stop))
            askers.answerStops()
            askers.answerStops()
            askers.answer(ticket, .stopped)
        }
    }

    @Test func aStopEndsOnceTheOthersKnowOfIt() async throws {
        try await withLonePages { pages in
            let begin = ContinuousClock.now
            await pages.driver.stop(within: .seconds(240))
            #expect(begin.duration(to: .now) < .seconds(240), "the stop ran into its timeout")
        }
    }
}
