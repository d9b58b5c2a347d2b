import ClusterHealth
import Findings
import MetricCatalog
import NameResolution
import NodeReplica
import RaftCore
import StatusDocuments
import Synchronization

/// Derives findings from the current state of this node's components. The inspection runs for each health sample and each status request,
/// so it must be cheap.
struct NodeInspection: Sendable {
    let driver: NodeDriver
    let facts: NodeFactsSource
    let startedAt: MonotonicInstant
    /// The values of `--watch.prometheus`.
    let polledSources: [String]

    /// How long after startup this node marks its findings as incomplete. The slowest detectors need this long to rediscover the problems
    /// that were known before a restart.
    private static let startMilliseconds: UInt64 = 30_000
    /// How long a diverged replica or a replaced history stays a finding.
    private static let divergenceMilliseconds: Int64 = 86_400_000

    var member: String { facts.member }
    private var runningMilliseconds: UInt64 { UInt64(clamping: (SystemClock.moment().monotonic - startedAt).wholeNanoseconds / 1_000_000) }

    func run() async {
        let list: Finding? = await ownList()
        let sources: [TargetSourceDocument] = await driver.sources(polled: polledSources)
        let stale: [Membership.Member] = await driver.membersWithStaleAddress()
        let snapshot: ReplicaSnapshot = driver.snapshot
        var found: [Finding?] = [list] + consensus(snapshot) + alerting(snapshot.view) + facts.setup.findings
        found += facts.modules.findings(in: snapshot.view, own: member) + facts.windows.findings(in: snapshot.view, own: member)
        if snapshot.caughtUp { found += sources.flatMap(findings) + strangeProbers(snapshot.view) }
        for moved in stale { found.append(Finding(.addressStale, of: moved.name, names: [moved.address])) }
        if !facts.reloader.state.successful { found.append(Finding(.reloadFailed, of: member)) }
        found.append(facts.watcher.resolverHealth.flatMap(failingResolver))
        if facts.watcher.hasLostIPv6 == true { found.append(Finding(.ipv6Lost, names: [member])) }
        if facts.watcher.facts?.isFit == false, !snapshot.view.targetSet.rows.isEmpty { found.append(Finding(.proberNotReady, of: member)) }
        facts.findings.report(found, from: "inspection")
        facts.findings.follow(snapshot, atMilliseconds: runningMilliseconds)
    }

    func describe(in sample: inout HealthSample, shortages: [Finding]) async {
        facts.findings.report(shortages, from: "resources")
        await run()
        sample.findings = facts.findings.reported
        sample.areFindingsPending = runningMilliseconds < Self.startMilliseconds
    }

    private func ownList() async -> Finding? {
        if let refused = Finding(.listRefused, of: member, remarks: await driver.errors(of: facts.ownList) ?? []) { return refused }
        if let held = facts.ownList.held { return held.finding(of: member) }
        let snapshot: ReplicaSnapshot = driver.snapshot
        guard snapshot.caughtUp, let active = snapshot.view.targetSet.list, facts.ownList.differ(from: active.digest) == true else {
            return nil
        }
        if active.isByHand { return Finding(.listSuperseded, of: member) }
        return facts.ownList.difference?.finding(of: member) ?? Finding(.listDiffers, of: member)
    }

    private func consensus(_ snapshot: ReplicaSnapshot) -> [Finding?] {
        var found: [Finding?] = snapshot.status.progress.filter { LogLag.measured($0.value.lag).isBehind }.map { id, _ in
            snapshot.view.rows[id].map { Finding(.memberBehind, of: $0.name) }
        }
        let voters: Int = snapshot.view.rows.values.count { $0.role == .voter }
        if snapshot.tolerance?.ofQuorum == 0, voters > 2 { found.append(Finding(.noTolerance)) }
        if !snapshot.caughtUp, snapshot.status.leader != nil { found.append(Finding(.nodeNotReady, of: member)) }
        if isWithinADay(facts.divergedAt) { found.append(Finding(.replicaDiverged, of: member)) }
        if isWithinADay(driver.historyReplacedAt.withLock { $0 }) { found.append(Finding(.historyReplaced, of: member)) }
        return found
    }

    private func failingResolver(_ health: ResolverHealth) -> Finding? {
        guard health.isFailing else { return nil }
        let cause: String? = health.staleHosts.first.map { "DNS lookups keep failing, such as that of \($0)" }
        return Finding(.resolverFailing, names: [member], cause: cause)
    }

    private func isWithinADay(_ time: WallTime?) -> Bool {
        time.map { SystemClock.wall().milliseconds &- $0.milliseconds < Self.divergenceMilliseconds } ?? false
    }

    private func alerting(_ view: ClusterHealthView) -> [Finding?] {
        if let deliveries = facts.deliveries { return deliveries.findings(of: member, in: view) }
        let othersAlert: Bool = view.rows.values.contains { $0.name != member && $0.isUp == true && $0.sample?.reachesAlertmanager == true }
        return othersAlert ? [Finding(.alertSettingsDiffer, names: [member], cause: "\(member) has no --alert.alertmanager")] : []
    }

    private func findings(of source: TargetSourceDocument) -> [Finding?] {
        if let error = source.error {
            let kept: String = source.listed > 0 ? " Its last targets are still probed." : ""
            return [Finding(.sourceStale, of: source.name, cause: "Cause: \(error).\(kept)")]
        }
        let cause: String = "The target set has no room or no free name for \(Words.number(source.skipped))"
        return source.skipped > 0 ? [Finding(.importIncomplete, of: source.name, count: source.skipped, names: [member], cause: cause)] : []
    }

    private func strangeProbers(_ view: ClusterHealthView) -> [Finding?] {
        guard view.targetSet.hasNamedProbers else { return [] }
        let names: [String] = Set(view.proberCoverage.flatMap(\.absent)).sorted()
        return names.isEmpty ? [] : [Finding(.proberUnknown, count: names.count, names: names)]
    }
}
