import ClusterHealth
import RaftCore
import Testing

@testable import ClusterSimulator

/// The checkers of warnings object to what was made for them, and to nothing that comes close.
@Suite struct WarningCheckerTests {
    private let one = TargetID(1)
    private let start = ClusterTime(milliseconds: 0)

    private func report(_ opinion: WarningOpinion) -> TargetReport {
        var report = TargetReport(observer: Forged.a, isFit: true, knownThrough: one)
        report.opinions = WarningOpinions()
        report.opinions?.append(opinion, of: one)
        return report
    }

    /// - Parameter probes: `x` fails, `s` is slow and `.` is quick.
    private func honesty(_ probes: String, _ opinion: WarningOpinion) throws -> String? {
        var checker = WarningHonesty()
        let now = MonotonicInstant(nanoseconds: 0)
        for probe in probes {
            checker.ended(one, latency: probe == "x" ? nil : .seconds(probe == "s" ? 3 : 1), isRegular: true, from: 0, at: now)
        }
        return try objection { try checker.said(report(opinion), of: [one], from: 0, at: now) }
    }

    @Test func anOpinionWithoutItsProbesIsFound() throws {
        #expect(try honesty("xx.xx.xx", WarningOpinion(raises: .unreliable)) == nil)
        #expect(try honesty("ssssssss", WarningOpinion(raises: .slow)) == nil)
        #expect(try honesty("xxx.xxx", WarningOpinion(raises: .unreliable)) == "warning-honesty")
        #expect(try honesty("....", WarningOpinion(clears: .unreliable)) == "warning-honesty")
        #expect(try honesty("sssssss.", WarningOpinion(raises: .slow)) == "warning-honesty")
        #expect(try honesty("ssss...........", WarningOpinion(clears: .slow)) == "warning-honesty")
        #expect(try honesty("xx", WarningOpinion(raises: .partial)) == "warning-honesty")
    }

    private func change(_ kind: TargetWarnings = .slow, isRaised: Bool, by voters: Int, after seconds: UInt64, isUp: Bool? = true) throws
        -> String?
    {
        var warned = ClusterWarnings()
        warned.targets = [ClusterWarnings.Item(target: one, kinds: kind, raisedAt: start)]
        let row = TargetRow(
            id: one, isUp: isUp, problem: nil, since: start, sinceWall: WallTime(milliseconds: 0), timesUp: 1, timesDown: 0,
            changeWeight: 0,
            changedAt: start)
        let targetSet = try #require(
            TargetSet(
                rows: [row], targets: [Target(name: "t", address: "t:1")], lastID: one, list: nil, files: NodeMap(), maintained: [],
                isBlind: false, events: [], revision: 1, chain: 0, warnings: isRaised ? ClusterWarnings() : warned))
        let reports = Array(repeating: report(isRaised ? WarningOpinion(raises: kind) : WarningOpinion(clears: kind)), count: voters)
        return try objection {
            try WarningEvidence.check(
                isRaised ? warned : ClusterWarnings(), at: ClusterTime(milliseconds: seconds * 1_000), targetSet, reports, voters: 3,
                minute: .seconds(60))
        }
    }

    @Test func aChangeByAMinorityOrWithinAMinuteIsFound() throws {
        #expect(try change(isRaised: true, by: 2, after: 0) == nil)
        #expect(try change(isRaised: false, by: 2, after: 60) == nil)
        #expect(try change(isRaised: true, by: 1, after: 0) == "warning-evidence")
        #expect(try change(isRaised: false, by: 1, after: 60) == "warning-evidence")
        #expect(try change(isRaised: false, by: 3, after: 59) == "warning-flap")
    }

    @Test func anUnknownTargetMayBecomePartialButNotSlow() throws {
        #expect(try change(.partial, isRaised: true, by: 1, after: 0, isUp: nil) == nil)
        #expect(try change(.slow, isRaised: true, by: 2, after: 0, isUp: nil) == "warning-evidence")
    }
}
