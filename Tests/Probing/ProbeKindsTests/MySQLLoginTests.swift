import ProbeRuntime
import Testing

@testable import ProbeKinds

struct MySQLLoginTests {
    /// Returns the numbers of the probes that log in. A probe is sent every 5 s.
    private func logins(among count: Int, isBlocked: (Int) -> Bool = { _ in false }, outcome: (Int) -> MySQLDialogue.Login) -> [Int] {
        var lessons = DatabaseLessons()
        let start = ContinuousClock.now
        return (0..<count).filter { number in
            let now = start + .seconds(5 * number)
            let logsIn = lessons.planMySQL(at: now) == .logIn(mayUseTLS: true) && !isBlocked(number)
            lessons.learn(from: isBlocked(number) ? .barred : logsIn ? outcome(number) : .notBegun, after: .zero, at: now)
            return logsIn
        }
    }

    @Test func `with the account, each probe logs in`() { #expect(logins(among: 300) { _ in .accepted } == Array(0..<300)) }

    @Test func `a refused login is repeated once an hour`() { #expect(logins(among: 2_000) { _ in .refused } == [0, 720, 1_440]) }

    @Test func `a late login is repeated within 20 probes, and a success ends the pauses`() {
        #expect(logins(among: 85) { $0 < 70 ? .unfinished : .accepted } == [0, 1, 5, 21, 41, 61, 81, 82, 83, 84])
    }

    @Test func `the first probe after a lifted block logs in`() {
        #expect(logins(among: 202, isBlocked: (101..<200).contains) { $0 < 150 ? .refused : .accepted } == [0, 200, 201])
    }

    @Test func `a full server is asked with each probe, unless it holds the logins`() {
        #expect(logins(among: 50) { _ in .full } == Array(0..<50))
        var lessons = DatabaseLessons()
        lessons.learn(from: .full, after: .seconds(2), at: .now)
        lessons.learn(from: .unfinished, after: .seconds(5), at: .now)
        #expect((0..<4).map { _ in lessons.planMySQL(at: .now) } == [nil, nil, nil, .logIn(mayUseTLS: true)])
        lessons.learn(from: .accepted, after: .zero, at: .now)
        #expect(!lessons.wasFull)
    }

    @Test func `a server that demands TLS gets it at the next login`() {
        var lessons = DatabaseLessons()
        for _ in 0..<3 { lessons.tls.failed() }
        #expect(lessons.planMySQL(at: .now) == .logIn(mayUseTLS: false))
        lessons.learn(from: .needsTLS, after: .zero, at: .now)
        #expect(lessons.planMySQL(at: .now) == .logIn(mayUseTLS: true))
    }
}
