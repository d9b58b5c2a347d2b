import ClusterHealth
import Exposition
import Findings
import MetricCatalog
import RaftCore

extension ExampleFacts {
    /// The cluster of `view()`, which also watches targets in every state.
    static func watchingView(isBlind: Bool = false, ownHold: String? = nil) -> ViewFacts {
        var facts = view()
        let targetSet = targetSet(isBlind: isBlind, ownHold: ownHold)
        let titles = targetSet.targets.map { $0.name == "shop" ? "Web shop" : $0.name }
        facts.reading = ViewReading(facts.view.watching(targetSet), titles: titles)
        facts.targetReports = [
            TargetReport(observer: alpha, isFit: true, knownThrough: TargetID(9), exceptions: [lost(2), lost(3)]),
            TargetReport(observer: beta, isFit: true, knownThrough: TargetID(9), exceptions: [lost(3)]),
        ]
        facts.targetCertificates = [
            ViewFacts.TargetCertificate(target: TargetID(4), expiry: WallTime(milliseconds: 1_774_000_000_000))
        ]
        return facts
    }

    /// The leader of that cluster.
    static func watchingLeader() -> NodeFacts {
        var facts = leader()
        facts.targetSources = [SourceFacts(name: "http://prometheus:9090", isStale: true, listed: 3, missing: 1, skipped: 0)]
        facts.targetListDiffers = true
        facts.targetListRefused = true
        facts.targetListHeld = false
        facts.targetLatencies = [TargetLatency(target: TargetLatency.Name("db1:5432"), duration: .nanoseconds(1_234_567))]
        let labels = ["exported_job", "instance", "job", "quorum_status", "result", "role", "team"]
        let listed = Target(name: "shop", address: "shop:1", labels: labels.map { Target.Label(name: $0, value: "own") })
        var shop = TargetDetail(target: TargetDetail.Name(listed), successes: 96, failures: 4)
        shop.phases = [("resolve", .zero), ("connect", .nanoseconds(1_234_567))]
        shop.httpStatus = 503
        facts.targetDetails = [
            TargetDetail(target: TargetDetail.Name(Target(name: "db1:5432", address: "db1:5432")), successes: 0, failures: 0), shop,
        ]
        var timed = listed
        timed.labels += [Target.Label(name: "le", value: "own"), Target.Label(name: "quorum_histogram", value: "100ms,1s,1m")]
        var responses = ResponseHistogram(bounds: timed.histogramBounds)
        responses.count(.success(.nanoseconds(123_456_789)))
        responses.count(.timeout(.seconds(5)))
        facts.targetHistograms = [TargetHistogram(TargetHistogram.Layout(timed), responses)]
        facts.proberHealth = ProberHealthFacts(isModuleFileRefused: true, modulesDiffer: false, isResolverFailing: true, overloaded: 3)
        (facts.proberHealth.isMaintenanceFileRefused, facts.proberHealth.maintenanceFilesDiffer) = (false, true)
        facts.proberHealth.servesProbeRoute = true
        facts.proberHealth.probeBytes = [.init(label: "received", count: 24_000), .init(label: "sent", count: 700)]
        facts.postsWarnings = true
        (facts.findings, facts.dueFindings) = ([Finding(.diskLow, of: "b")], [Finding(.diskLow, of: "b")])
        var failing = AlertingFacts.Alertmanager(url: "http://b:9093")
        (failing.isUp, failing.isConfirmed, failing.errors, failing.sent, failing.queued) = (false, false, 4, 20, 2)
        (failing.integrations, failing.failingIntegrations) = (["slack", "webhook"], ["slack"])
        facts.alerting = AlertingFacts(alertmanagers: [AlertingFacts.Alertmanager(url: "http://a:9093"), failing], settingsDiffer: false)
        var durations = Histogram()
        for nanoseconds: UInt64 in [400_000, 2_100_000, 1_250_000_000] { durations.observe(nanoseconds: nanoseconds) }
        facts.targetProbes = NodeFacts.TargetProbeFacts(
            results: [
                NodeFacts.LabelledCount(label: "answered", count: 11), NodeFacts.LabelledCount(label: "refused", count: 2),
                NodeFacts.LabelledCount(label: "silent", count: 0),
            ], late: 1, duration: durations, isFit: true)
        return facts
    }

    static func lost(_ target: UInt32) -> TargetException { TargetException(target: TargetID(target), stage: .lost) }

    static func targetSet(isBlind: Bool = false, ownHold: String? = nil) -> TargetSet {
        let hold: [Target.Label] = ownHold.map { [Target.Label(name: OwnHolds.label, value: $0)] } ?? []
        let rack = Target.Label(name: "rack", value: "r7")
        let job = Target.Label(name: "job", value: "db")
        let probers: Target.Label = Target.Label(name: Target.probersLabel, value: "gamma")
        let targets: [(Target, TargetRow)] = [
            (Target(name: "db1:5432", address: "db1:5432", labels: [job, rack]), row(1, isUp: true)),
            (Target(name: "db2:5432", address: "10.0.0.2:5432", labels: [job] + hold + [rack]), row(2, isUp: false, .refused)),
            (Target(name: "db3:5432", address: "db3:5432", labels: hold + [rack]), row(3, isUp: false, .silent, changeWeight: 9_000)),
            (Target(name: "shop", address: "https://shop.example/health", probe: .http), row(4, isUp: true)),
            (Target(name: "new", address: "10.0.0.9", probe: .icmp, labels: [probers]), row(5, isUp: nil)),
            // A label of the list has no way to change ours.
            (
                Target(
                    name: "sly", address: "sly:1",
                    labels: ["address", "member", "reason", "role"].map { Target.Label(name: $0, value: "other") } + [rack]),
                row(6, isUp: false, TargetProblem(status: 503))
            ),
            // The member has this name.
            (Target(name: "beta", address: "beta:22"), row(7, isUp: false, .silent)),
        ]
        let maintained = [
            TargetSetChange.Maintained(
                target: TargetID(3), maintenance: Membership.Maintenance(endMilliseconds: 605_000, reason: "new \"disk\"")),
            TargetSetChange.Maintained(target: TargetID(4), maintenance: Membership.Maintenance(endMilliseconds: 5_000, reason: "over")),
        ]
        // The third is in maintenance.
        var warnings = ClusterWarnings()
        warnings.targets = [3, 4].map {
            ClusterWarnings.Item(target: TargetID($0), kinds: [.slow, .certificate], raisedAt: ClusterTime(milliseconds: 0))
        }
        warnings.probers[alpha] = .overloaded
        let mark = TargetSetChange.ListMark(
            digest: ListDigest(checksum: 0xABC), source: "alpha", isByHand: false, wallTime: WallTime(milliseconds: 1_772_361_000_000))
        let targetSet = TargetSet(
            rows: targets.map(\.1), targets: targets.map(\.0), lastID: TargetID(7), list: mark, files: NodeMap(), maintained: maintained,
            isBlind: isBlind, events: [], revision: 12, chain: 34, requiredLevel: FeatureLevel.probers, warnings: warnings)
        return targetSet ?? TargetSet()
    }

    private static func row(_ id: UInt32, isUp: Bool?, _ problem: TargetProblem? = nil, changeWeight: UInt32 = 0) -> TargetRow {
        TargetRow(
            id: TargetID(id), isUp: isUp, problem: problem, since: ClusterTime(milliseconds: 4_000),
            sinceWall: WallTime(milliseconds: 1_772_366_399_250), timesUp: isUp == nil ? 0 : 2, timesDown: isUp.map { $0 ? 1 : 2 } ?? 0,
            changeWeight: changeWeight, changedAt: ClusterTime(milliseconds: 4_000))
    }
}

extension ClusterHealthView {
    /// The same view with another target set.
    func watching(_ targetSet: TargetSet) -> ClusterHealthView {
        ClusterHealthView(
            membership: membership, rows: rows, clusterTime: clusterTime, wallTime: wallTime, transitions: transitions, links: links,
            unwatchedMilliseconds: unwatchedMilliseconds, targetSet: targetSet)
    }
}
