import Alerting
import ClusterHealth
import RaftCore
import Testing

/// After a rolling restart of the Alertmanagers, a new leader may find no alert to adopt. With other labels, the one that it makes would
/// page again, and the first page would never be resolved.
struct RemadeAlertTests {
    private let sender: AlertSender = AlertSender(clusterName: "c", clusterID: "1f", member: "a", url: "")

    /// The second target joins the incident of the first. With three, most are down.
    @Test(arguments: [1, 2, 3]) func aTargetThatGotAnotherRowWhileItWasDownHasTheLabelsOfItsFirstAlert(down: UInt32) {
        var (view, first): (ClusterHealthView, AlertRules) = (ClusterHealthView(), AlertRules(sender))
        let targets: [Target] = (1...4).map { Target(name: "t\($0)", address: "t\($0):22", labels: []) }
        var paged: [Alert] = []
        for seconds in UInt32(1)...250 {
            var targetSet: TargetSetRound = TargetSetRound()
            if [1, 200].contains(seconds) {
                var change: TargetSetChange = TargetSetChange()
                (change.removed, change.added) = (view.targetSet.rows.map(\.id), targets)
                targetSet.change = change
            }
            for number in UInt32(1)...4 where [number * 5, 201].contains(seconds) {
                let id: TargetID = view.targetSet.rows[Int(number) - 1].id
                targetSet.verdicts.append(TargetVerdict(target: id, problem: number <= down ? .refused : nil, probers: 1))
            }
            var round: HealthRound = HealthRound(
                clusterTime: ClusterTime(milliseconds: UInt64(seconds) * 1_000), wallTime: WallTime(milliseconds: Int64(seconds) * 1_000),
                ruleVersion: 0, settings: VerdictSettings())
            (round.targetSet, round.outages) = (targetSet, OutageRound(holds: PageHolds()))
            _ = view.apply(round)
            first.evaluate(ViewReading(view))
            if seconds == 199 { paged = first.firing }
        }
        var next: AlertRules = AlertRules(sender)
        next.evaluate(ViewReading(view))
        #expect(paged.count == (down == 3 ? 4 : Int(down)) && view.targetSet.rows[0].sinceWall == WallTime(milliseconds: 5_000))
        #expect(next.firing.map(\.labels) == paged.map(\.labels))
    }

    @Test(arguments: [false, true]) func aNameThatReturnsDownAfterALongTimeHasANewOutage(hasDetails: Bool) {
        var (view, rules): (ClusterHealthView, AlertRules) = (ClusterHealthView(), AlertRules(sender))
        var starts: [String] = []
        for seconds in UInt64(1)...1_100 {
            var (targetSet, change): (TargetSetRound, TargetSetChange) = (TargetSetRound(), TargetSetChange())
            if [1, 1_000].contains(seconds) { change.added = [Target(name: "db", address: "db:22")] }
            if seconds == 100 { change.removed = [view.targetSet.lastID] }
            if change != TargetSetChange() { targetSet.change = change }
            if [5, 1_005].contains(seconds) {
                targetSet.verdicts = [TargetVerdict(target: view.targetSet.lastID, problem: .refused, probers: 1)]
            }
            var round: HealthRound = HealthRound(
                clusterTime: ClusterTime(milliseconds: seconds * 1_000), wallTime: WallTime(milliseconds: Int64(seconds) * 1_000),
                ruleVersion: 0, settings: VerdictSettings())
            (round.targetSet, round.outages) = (targetSet, hasDetails ? OutageRound(holds: PageHolds()) : nil)
            _ = view.apply(round)
            rules.evaluate(ViewReading(view))
            if [99, 1_100].contains(seconds) { starts += rules.firing.flatMap { [$0["since"], $0["incident"]] }.compactMap(\.self) }
        }
        #expect(starts.map { $0.suffix(9) } == ["00:05 UTC", "00:05 UTC", "16:45 UTC", "16:45 UTC"])
    }
}
