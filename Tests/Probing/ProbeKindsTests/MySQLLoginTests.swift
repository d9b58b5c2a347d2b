import ProbeRuntime
import Testing

@testable import ProbeKinds

/// One prober and one server, in steps of a virtual second.
private struct World {
    var logins = MySQLLogins()
    var response = MySQLDialogue.Response.accepted
    /// Whether the server has `connection_control`, which from the fourth failure on holds each login a second longer.
    var isHardened = false
    /// How long the server takes for a login without that plugin.
    var delay = 0
    var failures = 0
    private(set) var second = 0
    private(set) var began: [Int] = []
    /// How many connections the server has held in each second.
    private(set) var held: [Int] = []
    private var releases: [Int] = []
    private var flight: (sent: Int, due: Int, response: MySQLDialogue.Response)?
    private let start = ContinuousClock.now

    var now: ContinuousClock.Instant { start + .seconds(second) }
    var verdict: DatabaseVerdict? {
        var copy = logins
        return copy.lastVerdict(at: now)
    }

    /// Each target is probed every 5 s.
    mutating func run(seconds: Int, targets: Int = 1) {
        for _ in 0..<seconds {
            for _ in stride(from: second % 5, to: targets, by: 5) {
                if logins.plan(timeout: .seconds(5), at: now) == .logIn { logIn() }
                endLogin()
            }
            endLogin()
            releases.removeAll { $0 <= second }
            held.append(releases.count)
            second += 1
        }
    }

    mutating func restartNode() {
        logins = MySQLLogins()
        flight = nil
    }

    private mutating func logIn() {
        logins.connected()
        logins.greeted(at: now)
        let due = second + (isHardened ? max(0, failures - 2) : delay)
        failures = response == .accepted ? 0 : failures + 1
        began.append(second)
        releases.append(due)
        flight = (second, due, response)
    }

    private mutating func endLogin() {
        guard let current = flight, current.due <= second || logins.timeLeft(at: now) <= .zero else { return }
        logins.ended(with: current.due <= second ? current.response : nil, after: .seconds(second - current.sent), at: now)
        flight = nil
    }
}

struct MySQLLoginTests {
    private static let missing = MySQLDialogue.Response.refused(.missingAccount, error: "1045")
    private static let full = MySQLDialogue.Response.failed(.down(DatabaseProblem.isFull, detail: "1040"))
    private static let day = 86_400

    @Test(arguments: [.accepted, missing, full]) func `each probe logs in while the server responds at once`(
        response: MySQLDialogue.Response
    ) {
        var world = World()
        world.response = response
        world.run(seconds: 1_500)
        #expect(world.began.count == 300)
        #expect(world.verdict == response.verdict)
        #expect(world.logins.isBlank == (response == .accepted))
    }

    /// With many targets, probes outlast some of the logins, and not others.
    @Test func `a healthy server keeps its verdict for a while after a probe has outlasted a login`() {
        var logins = MySQLLogins()
        let start = ContinuousClock.now
        for (second, outlasts) in [(0, true), (5, false), (10, true), (15, false), (615, false)] {
            let now = start + .seconds(second)
            #expect(logins.plan(timeout: .seconds(5), at: now) == .logIn)
            logins.greeted(at: now)
            if outlasts { #expect(logins.lastVerdict(at: now) == (second == 0 ? nil : .up())) }
            logins.ended(with: .accepted, after: .seconds(2), at: now)
            #expect(logins.isBlank == (second == 615))
        }
    }

    @Test func `a login without a response ends the verdict of a slow server`() {
        var logins = MySQLLogins()
        let now = ContinuousClock.now
        for response in [.accepted, nil] as [MySQLDialogue.Response?] {
            #expect(logins.plan(timeout: .seconds(5), at: now) == .logIn)
            logins.greeted(at: now)
            logins.ended(with: response, after: .seconds(30), at: now)
            #expect(logins.lastVerdict(at: now) == response?.verdict)
        }
    }

    @Test(arguments: [1, 50]) func `a day without the account holds one connection at most, and seldom`(targets: Int) {
        var world = World()
        world.isHardened = true
        world.response = Self.missing
        world.run(seconds: Self.day, targets: targets)
        #expect(world.held.max() == 1)
        #expect(world.held.reduce(0, +) < Self.day / 25)
        #expect(world.logins.obstacle == .missingAccount)

        world.response = .accepted
        world.run(seconds: 2_400, targets: targets)
        #expect(world.logins.isBlank)
    }

    @Test func `a node that restarts after a long time without the account fills no server`() {
        var world = World()
        world.isHardened = true
        world.response = Self.missing
        world.failures = 400
        for _ in 0..<10 {
            world.run(seconds: 1_800, targets: 50)
            world.restartNode()
        }
        #expect(world.held.max() ?? 0 <= 5)
    }

    @Test(arguments: [(60, 120), (600, 240), (3_600, 480), (day, 2_400)])
    func `a full, hardened server is never up, and is up again after one pause`(seconds: Int, longestPause: Int) {
        var world = World()
        world.isHardened = true
        world.response = Self.full
        var wasUp = false
        for _ in 0..<seconds {
            world.run(seconds: 1)
            if case .up = world.verdict { wasUp = true }
        }
        #expect(!wasUp)
        world.response = .accepted
        world.run(seconds: longestPause)
        #expect(world.verdict == .up())
    }

    @Test func `a node that restarts beside a full, hardened server does not take its greeting for a response`() {
        var world = World()
        world.isHardened = true
        world.response = Self.full
        world.failures = 100
        world.run(seconds: 120)
        #expect(world.verdict == nil)
        world.run(seconds: 600)
        #expect(world.verdict == Self.full.verdict)
    }

    @Test func `a server that only greets does not stay up`() {
        var world = World()
        world.run(seconds: 5)
        world.delay = Self.day
        world.run(seconds: 601)
        #expect(world.verdict == nil)
    }

    @Test func `a verdict is repeated for ten minutes, and no longer`() {
        var logins = MySQLLogins()
        let now = ContinuousClock.now
        _ = logins.plan(timeout: .seconds(5), at: now)
        logins.ended(with: Self.full, after: .zero, at: now)
        #expect(logins.lastVerdict(at: now + .seconds(600)) == Self.full.verdict)
        #expect(logins.lastVerdict(at: now + .seconds(601)) == nil)
    }

    @Test(arguments: [Self.missing, .accepted]) func `a stall of 10 s causes no pause`(response: MySQLDialogue.Response) {
        var world = World()
        world.response = response
        world.delay = 10
        world.run(seconds: 1)
        world.delay = 0
        world.run(seconds: 29)
        #expect(world.began == [0, 15, 20, 25])
    }

    @Test func `the pauses do not grow for a server that is always slow`() {
        var world = World()
        world.response = Self.missing
        world.delay = 1
        world.run(seconds: Self.day)
        #expect(zip(world.began, world.began.dropFirst()).map { $1 - $0 }.max() == 35)
    }

    @Test func `neither a refusal before the greeting nor a hang ends the slow logins, but a closed port ends the pause`() {
        var logins = MySQLLogins()
        let now = ContinuousClock.now
        for _ in 0..<3 {
            for response in [Self.full, nil] {
                #expect(logins.plan(timeout: .seconds(5), at: now) == .logIn)
                logins.connected()
                logins.ended(with: response, after: .zero, at: now)
            }
            #expect(logins.plan(timeout: .seconds(5), at: now) == .logIn)
            logins.greeted(at: now)
            logins.ended(with: Self.full, after: .seconds(1), at: now)
        }
        #expect(logins.plan(timeout: .seconds(5), at: now) == .knock)
        logins.foundClosed()
        #expect(logins.plan(timeout: .seconds(5), at: now) == .logIn)
    }

    @Test func `probes share the login in flight, which waits for the greeting as long as the most patient of them`() {
        var logins = MySQLLogins()
        let now = ContinuousClock.now
        #expect(logins.plan(timeout: .milliseconds(100), at: now) == .logIn)
        #expect(logins.timeLeft(at: now) == .seconds(5))
        #expect(logins.plan(timeout: .seconds(20), at: now + .seconds(4)) == .join)
        #expect(logins.timeLeft(at: now) == .seconds(20))
        logins.greeted(at: now + .seconds(6))
        #expect(logins.plan(timeout: .seconds(5), at: now + .seconds(6)) == .join)
        #expect(logins.plan(timeout: .seconds(5), at: now + .seconds(7)) == .knock)
    }

    /// The seconds at which a prober opens a connection to a server that accepts it, and never greets.
    private func connectionsToFrozenServer(_ logins: inout MySQLLogins, seconds: Range<Int>, start: ContinuousClock.Instant) -> [Int] {
        seconds.filter { second in
            let now = start + .seconds(second)
            if logins.stage == .connected, logins.timeLeft(at: now) <= .zero { logins.ended(with: nil, after: .zero, at: now) }
            guard second.isMultiple(of: 5), logins.plan(timeout: .seconds(5), at: now) == .logIn else { return false }
            logins.connected()
            return true
        }
    }

    @Test func `a connection waits ever longer for a frozen server's greeting, and briefly again after the thaw`() {
        var logins = MySQLLogins()
        let start = ContinuousClock.now
        #expect(connectionsToFrozenServer(&logins, seconds: 0..<400, start: start) == [0, 5, 15, 35, 75, 155, 235, 315, 395])
        logins.greeted(at: start + .seconds(1_000))
        logins.ended(with: .accepted, after: .zero, at: start + .seconds(1_000))
        #expect(logins.isBlank)
        #expect(connectionsToFrozenServer(&logins, seconds: 1_005..<1_025, start: start) == [1_005, 1_010, 1_020])
    }

    @Test func `three probers stay below the server's limit of errors for a freeze of 55 minutes`() {
        var logins = MySQLLogins()
        let replacedBeforePage = 1
        #expect(3 * (connectionsToFrozenServer(&logins, seconds: 0..<3_300, start: .now).count + replacedBeforePage) < 100)
    }

    @Test func `the last probes before their pages have a waiting connection replaced once`() {
        var logins = MySQLLogins()
        let start = ContinuousClock.now
        #expect(connectionsToFrozenServer(&logins, seconds: 0..<110, start: start).last == 75)
        var replaced: [Int] = []
        for second in 110..<150 {
            let now = start + .seconds(second)
            for target in 0..<50 {
                let lastChance = start + .milliseconds(115_000 + 80 * target)
                #expect(logins.plan(timeout: .seconds(5), lastChance: lastChance <= now ? lastChance : nil, at: now) == .join)
            }
            if logins.takeReplacement(at: now) { replaced.append(second) }
            logins.connected()
        }
        #expect(replaced == [115])
    }

    @Test func `a connection that is greeted in time is not replaced`() {
        var logins = MySQLLogins()
        let start = ContinuousClock.now
        let now = start + .seconds(30)
        _ = connectionsToFrozenServer(&logins, seconds: 0..<30, start: start)
        #expect(logins.plan(timeout: .seconds(5), lastChance: now, at: now) == .join)
        logins.greeted(at: now)
        let isReplaced = logins.takeReplacement(at: now)
        #expect(!isReplaced)
    }

    @Test func `connections that a proxy closes at once do not lengthen the wait for the greeting`() {
        var logins = MySQLLogins()
        let now = ContinuousClock.now
        for _ in 0..<10 {
            #expect(logins.plan(timeout: .seconds(5), at: now) == .logIn)
            logins.connected()
            #expect(logins.timeLeft(at: now) == .seconds(5))
            logins.ended(with: nil, after: .zero, at: now)
        }
    }

    /// MaxScale locks an address out at ten refused logins, and forgets them after a minute without one.
    @Test(arguments: [1, 3, 7]) func `probers without the account soon stop locking their shared address out`(count: Int) {
        var probers = [MySQLLogins](repeating: MySQLLogins(), count: count)
        let start = ContinuousClock.now
        var refusals = 0
        var lastRefusal = 0
        var lockedSeconds = 0
        for second in 0..<Self.day {
            let now = start + .seconds(second)
            if second - lastRefusal > 60 { refusals = 0 }
            if refusals >= 10 { lockedSeconds += 1 }
            for index in probers.indices where (second + index).isMultiple(of: 5) {
                guard probers[index].plan(timeout: .seconds(5), at: now) == .logIn else {
                    #expect(probers[index].lastVerdict(at: now) != nil)
                    continue
                }
                probers[index].connected()
                if refusals >= 10 {
                    probers[index].ended(with: .lockedOut(error: "1129"), after: .zero, at: now)
                    continue
                }
                refusals += 1
                lastRefusal = second
                probers[index].greeted(at: now)
                probers[index].ended(with: Self.missing, after: .zero, at: now)
            }
        }
        #expect((1...300).contains(lockedSeconds))
        #expect(probers.allSatisfy { $0.obstacle == .missingAccount })
    }

    @Test func `the account ends the pauses after a lockout`() {
        var world = World()
        world.response = .lockedOut(error: "1129")
        world.run(seconds: 5)
        world.response = Self.missing
        world.run(seconds: 65)
        world.response = .accepted
        world.run(seconds: 75)
        #expect(world.began == [0, 65, 130, 135, 140])
        #expect(world.logins.isBlank)
    }

    @Test func `MySQL's own block causes no pause, so that a hang is still seen`() {
        var world = World()
        world.response = .refused(.blocked, error: "1129")
        world.run(seconds: 15)
        #expect(world.began == [0, 5, 10])
    }

    @Test func `a year of broken TLS stays far below the server's limit of errors`() {
        var tls = MySQLLogins().tls
        var handshakes = 0
        for _ in 0..<(365 * Self.day / 30) where tls.takeTurn() {
            handshakes += 1
            tls.failed()
        }
        #expect(handshakes == 11)
    }
}
