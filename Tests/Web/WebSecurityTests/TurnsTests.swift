import Synchronization
import TestSupport
import Testing

@testable import WebSecurity

/// Each test holds a turn first, so that the others wait.
@Suite(.idlePool, .timeLimit(.minutes(5))) struct TurnsTests {
    private let turns = Turns()

    /// Who got in, in this order, and who was turned away.
    private final class Record: Sendable {
        private let hosts = Mutex<(entered: [String], refused: [String])>(([], []))

        var entered: [String] { hosts.withLock(\.entered) }
        var refused: [String] { hosts.withLock(\.refused) }

        func add(_ host: String, isIn: Bool) { hosts.withLock { isIn ? $0.entered.append(host) : $0.refused.append(host) } }
    }

    /// Lets these hosts come while somebody else has the turn, one after the other; then the turn is given on until nobody waits.
    ///
    /// - Parameter hasFailed: of every host but `right`.
    private func visits(of hosts: [String], hasFailed: Bool = false) async -> Record {
        let record = Record()
        #expect(await turns.enter("holder"))
        await withTaskGroup(of: Void.self) { group in
            for (earlier, host) in hosts.enumerated() {
                group.addTask { [turns] in
                    let isIn = await turns.enter(host)
                    record.add(host, isIn: isIn)
                    if isIn { turns.leave(host, hasFailed: hasFailed && host != "right") }
                }
                while turns.waitingCount + record.refused.count <= earlier { await Task.yield() }
            }
            turns.leave("holder", hasFailed: nil)
        }
        return record
    }

    private func fail(_ hosts: [String]) async {
        for host in hosts {
            #expect(await turns.enter(host))
            turns.leave(host, hasFailed: true)
        }
    }

    @Test func `hosts take turns, and a host with too many questions is told so`() async {
        let greedy = Array(repeating: "greedy", count: Turns.maximumOfOneHost + 1)
        let record = await visits(of: greedy + ["modest"])
        #expect(record.entered.prefix(2) == ["greedy", "modest"])
        #expect(record.entered.count == Turns.maximumOfOneHost + 1)
        #expect(record.refused == ["greedy"])
    }

    @Test func `a first login comes next, however many passwords others try`() async {
        let guessers = (0..<4).map { "guesser \($0)" }
        await fail(guessers)
        let crowd = guessers.flatMap { Array(repeating: $0, count: Turns.maximumOfOneHost) }
        let record = await visits(of: crowd + ["right"], hasFailed: true)
        #expect(record.entered.first == "right")
        #expect(record.entered.count == Turns.maximum && record.refused.count == 1 && record.refused[0].hasPrefix("guesser"))
    }

    @Test func `a host that has failed once gets its share of the places, too`() async {
        let guessers = (0..<4).map { "guesser \($0)" }
        await fail(guessers + ["right"])
        let crowd = guessers.flatMap { Array(repeating: $0, count: Turns.maximumOfOneHost) }
        let record = await visits(of: crowd + ["right"], hasFailed: true)
        #expect(record.entered.prefix(5).contains("right"), "\(record.entered.prefix(8))")
    }

    @Test func `a right answer makes up for the wrong ones before it`() async {
        await fail(["a", "b"])
        #expect(await turns.enter("b"))
        turns.leave("b", hasFailed: false)
        #expect(await visits(of: ["a", "b"]).entered == ["b", "a"])
    }

    @Test func `addresses that one machine can choose among are one host`() {
        #expect(Turns.host("2001:db8:1:2::3") == Turns.host("2001:db8:1:2:ffff::4"))
        #expect(Turns.host("2001:db8:1:2::3") != Turns.host("2001:db8:1:3::3"))
        #expect(Turns.host("::ffff:10.0.0.1") != Turns.host("::ffff:10.0.0.2"))
        #expect(Turns.host("10.0.0.1") == "10.0.0.1" && Turns.host("") == "")
    }
}
