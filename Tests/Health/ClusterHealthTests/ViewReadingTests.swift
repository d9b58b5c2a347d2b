import RaftCore
import Testing

@testable import ClusterHealth

@Suite struct ViewReadingTests {
    private static func time(_ seconds: UInt64) -> ClusterTime { ClusterTime(milliseconds: seconds * 1_000) }
    private static let verdictWall = WallTime(milliseconds: 7_000)

    private static func row(_ id: UInt32, isUp: Bool?, hasNoData: Bool = false, changeWeight: UInt32 = 0) -> TargetRow {
        TargetRow(
            id: TargetID(id), isUp: isUp, problem: isUp == false ? .refused : nil, since: time(0), sinceWall: verdictWall, timesUp: 1,
            timesDown: 1, changeWeight: changeWeight, changedAt: time(0), hasNoData: hasNoData)
    }

    /// The first target is slow. If it is maintained, that ends after 60 s.
    private func view(
        _ rows: [TargetRow], isBlind: Bool = false, isMaintained: Bool = false, address: String = "db:1", at seconds: UInt64 = 1
    ) throws -> ClusterHealthView {
        let maintenance = Membership.Maintenance(endMilliseconds: 60_000, reason: "disk")
        var warnings = ClusterWarnings()
        warnings.targets = [ClusterWarnings.Item(target: rows[0].id, kinds: .slow, raisedAt: Self.time(0))]
        let targetSet = try #require(
            TargetSet(
                rows: rows, targets: rows.map { Target(name: "t\($0.id.rawValue)", address: address) }, lastID: TargetID(9), list: nil,
                files: NodeMap(),
                maintained: isMaintained ? [TargetSetChange.Maintained(target: rows[0].id, maintenance: maintenance)] : [],
                isBlind: isBlind, events: [], revision: 1, chain: 0, warnings: warnings))
        return ClusterHealthView(
            membership: nil, rows: NodeMap(), clusterTime: Self.time(seconds), wallTime: WallTime(milliseconds: 9_000), transitions: [],
            targetSet: targetSet)
    }

    @Test(arguments: [true, false, nil] as [Bool?], [true, false])
    func aTargetWithoutDataShowsNothingOfItsLastVerdict(isUp: Bool?, isBlind: Bool) throws {
        let status = ViewReading(try view([Self.row(1, isUp: isUp, hasNoData: !isBlind)], isBlind: isBlind))[0]
        #expect(status.state == .unknown && !status.hasData && status.isUp == nil)
        #expect(status.problem == nil && status.incident == nil && status.failure?.reason == nil)
        #expect(status.since == nil && status.stateSince == nil)
        #expect(status.wasUp == isUp && status.isMarkedWithoutData == !isBlind)
    }

    @Test func aTargetWithDataShowsItsVerdict() throws {
        let reading = ViewReading(try view([Self.row(1, isUp: true), Self.row(2, isUp: false), Self.row(3, isUp: nil)]))
        #expect(reading.map(\.state) == [.up, .down, .unknown])
        #expect(reading.map { $0.failure?.reason } == [nil, "refused", nil])
        #expect(reading.map(\.since) == [Self.verdictWall, Self.verdictWall, nil])
        #expect(reading.map(\.warnings) == [.slow, [], []])
    }

    @Test func maintenanceHidesTheWarningsButNotTheVerdict() throws {
        let status = ViewReading(try view([Self.row(1, isUp: false)], isMaintained: true))[0]
        #expect(status.state == .maintenance && status.maintenance?.reason == "disk" && status.warnings.isEmpty)
        #expect(status.isUp == false && status.since == Self.verdictWall && status.stateSince == nil)
    }

    @Test(arguments: [["Shop"], nil] as [[String]?]) func theAddressIsMaskedWithAndWithoutTitles(titles: [String]?) throws {
        let status = ViewReading(try view([Self.row(1, isUp: true)], address: "http://a/?token=abc"), titles: titles)[0]
        #expect(status.published.address == "http://a/?token=xxxxx" && status.target.address == "http://a/?token=abc")
        #expect(status.title == (titles?.first ?? "t1"))
    }

    /// A target that is down has the same state whether or not it is flapping, and only the time ends the flapping.
    @Test(arguments: [(119, true), (120, false)] as [(UInt64, Bool)])
    func theEndOfFlappingChangesTheOutages(seconds: UInt64, isSame: Bool) throws {
        let readings = try [1, seconds].map { (seconds: UInt64) -> ViewReading in
            var view = try self.view([Self.row(1, isUp: false, changeWeight: 6_000)], at: seconds)
            view.uptime = UptimeHistory()
            view.uptime?.keepsDetails = true
            return ViewReading(view)
        }
        #expect(readings[0].hasSameStates(as: readings[1]))
        #expect(OutageInputs(readings[0].view) != nil && OutageInputs(readings[0].view) == OutageInputs(readings[1].view))
        #expect(readings[0].hasSameTargetOutages(as: readings[1]) == isSame)
    }

    /// The maintenance ends after 60 s, and the flapping after 120 s. The former reading can also be of a later view.
    @Test func aReadingIsTheSameWhicheverItFollows() throws {
        let rows = [Self.row(1, isUp: true), Self.row(2, isUp: true, changeWeight: 6_000)]
        var views = try [1, 59, 60, 119, 120].map { try view(rows, isMaintained: true, at: $0) }
        views += try [view(rows), view(rows, isBlind: true), view(rows, address: "db:2"), view([rows[0], Self.row(2, isUp: false)])]
        func shown(_ reading: ViewReading) -> String {
            "\(reading.map { ($0.state, $0.warnings, $0.published) }) \(reading.flapping) \(reading.maintained) \(reading.troubled)"
        }
        #expect(Set(views.map { shown(ViewReading($0)) }).count == 6)
        for former in views.map({ ViewReading($0, titles: ["a", "b"]) }) {
            for view in views { #expect(shown(ViewReading(view, titles: ["a", "b"], after: former)) == shown(ViewReading(view))) }
        }
    }
}
