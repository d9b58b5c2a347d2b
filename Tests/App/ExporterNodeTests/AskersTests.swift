import NodeReplica
import RaftCore
import TestSupport
import Testing

@testable import ExporterNode

/// The tasks that wait for an answer of the node.
@Suite(.idlePool, .timeLimit(.minutes(5))) struct AskersTests {
    @Test func eachAskerGetsTheAnswerToItsQuestion() async {
        var askers = Askers()
        let leadershipCheck = await withCheckedContinuation {
            askers.respond(askers.add(.leadershipCheck($0)), .leadershipCheck(.failed(.stale)))
        }
        #expect(leadershipCheck == .failed(.stale))
        let command = await withCheckedContinuation { askers.respond(askers.add(.command($0)), .command(.done(LogIndex(7)))) }
        #expect(command == .done(LogIndex(7)))
        let lookup = await withCheckedContinuation { askers.respond(askers.add(.lookup($0)), .lookup(.nothing("gone"))) }
        #expect(lookup == .nothing("gone"))
        await withCheckedContinuation { askers.respond(askers.add(.stop($0)), .stopped) }
    }

    @Test func theEndOfTheNodeAnswersEveryone() async {
        let leadershipCheck = await withCheckedContinuation { end($0) { .leadershipCheck($0) } }
        #expect(leadershipCheck == .failed(.leadershipLost))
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
            askers.respondToStops()
            askers.respond(ticket + 1, .none)
            askers.respond(ticket, .command(.refused("later")))
            askers.respond(ticket, .command(.refused("again")))
        }
        #expect(outcome == .refused("later"))
        await withCheckedContinuation { stop in
            let ticket = askers.add(.stop(stop))
            askers.respondToStops()
            askers.respondToStops()
            askers.respond(ticket, .stopped)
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
