import ClusterHealth
import EventLoops
import NameResolution
import ProbeKinds
import ProbeRuntime
import ProbeScheduling
import RaftCore
import Synchronization

/// Hosts the `Prober`: each tick hands it the results, starts what is due, and reports. Confined to one thread.
final class ProbeScheduler {
    let threads: ProbeThreads
    private let owner: ProbeLoop
    private let loop: IOLoop
    private var prober: Prober
    private var order: ProbeLoop.Order?
    private var modules = ModuleSet.builtIn
    /// The targets' IDs in ascending order.
    private var ids: [TargetID] = []
    /// One plan for each target, in the order of `ids`.
    private var plans: [ProbePlan] = []
    /// A copy of `ResponseHistograms.ids`, so that a probe of another target takes no lock.
    private var histogramIDs: [TargetID] = []
    private var timer: IOLoop.Timer?
    private var lastStart: Int64 = 0
    private var lastReport: Int64 = 0
    private var reportedRevision: UInt64?
    private var notices = NoticeFilter()
    /// Probes that are due within this time start together, so that the threads sleep in between.
    private var startSpacing = ProbeScheduler.shortSpacing

    private static let shortSpacing = 10 * MonotonicClock.millisecond
    /// The `startSpacing` if no target's interval is below the default. Fewer wake-ups save CPU, and the delay does not matter then.
    private static let longSpacing = 25 * MonotonicClock.millisecond
    private static let reportSpacing = 100 * MonotonicClock.millisecond
    private static let reportInterval = MonotonicClock.second

    init(_ loop: IOLoop, owner: ProbeLoop) {
        self.owner = owner
        self.loop = loop
        threads = ProbeThreads(loop, owner.environment) { owner.execute { $0.tick() } }
        threads.local.mailbox = { job in owner.execute { job($0.threads.local) } }
        prober = Prober(
            timing: owner.settings.timing, startedAt: MonotonicInstant(nanoseconds: loop.now),
            maximumAtOnce: min(Prober.standardMaximumAtOnce, SocketBudget.forScheduledProbes))
    }

    private var now: MonotonicInstant { MonotonicInstant(nanoseconds: loop.now) }
    private var wall: WallTime { WallTime(milliseconds: MonotonicClock.wallMilliseconds) }
    private var nextStart: Int64 { max(prober.nextDue.nanoseconds, lastStart + startSpacing) }
    private var nextReport: Int64 { lastReport + (prober.revision == reportedRevision ? Self.reportInterval : Self.reportSpacing) }

    /// Applies a new list, new modules or new requests for probes. Probes in flight finish with their old settings.
    func apply(_ changes: ProbeLoop.Changes) {
        if let requests = changes.requests {
            prober.ask(requests, at: now)
            if order != nil { tick() }
        }
        modules = changes.modules ?? modules
        guard changes.order != nil || changes.modules != nil, let new = changes.order ?? order else { return }
        var checked: TargetModules = TargetModules(modules)
        plans = new.targets.map { id, target in
            if changes.modules == nil, let known = ids.position(of: id), order?.targets[known].1 == target { return plans[known] }
            let plan: ProbePlan = ProbePlan(target, modules: &checked, defaults: owner.settings.timing, isScheduled: true)
            if let known = ids.position(of: id) { plan.request.inherit(from: plans[known].request) }
            return plan
        }
        let countedAs: [TargetID?] = owner.settings.countsResults ? namesakes(of: new) : []
        order = new
        ids = new.targets.map { $0.0 }
        let timings = plans.map { $0.timing }
        startSpacing = timings.contains { $0.interval < TargetSetTiming.standard.interval } ? Self.shortSpacing : Self.longSpacing
        // Rebuild the table outside the lock, because the node's event loop may wait for that lock.
        var measurements = owner.measurements
        measurements.keep(ids, timings: timings, countedAs: countedAs)
        measurements.responses.keep(new.targets)
        histogramIDs = measurements.responses.ids
        owner.results.withLock { swap(&$0.measurements, &measurements) }
        let connections: Double = plans.reduce(0) { $1.usesTCP ? $0 + Duration.seconds(1) / $1.timing.interval : $0 }
        owner.results.withLock { $0.connectionsPerSecond = connections }
        threads.size(for: plans)
        let settings = ProberTiming(owner.settings.timing, for: new.targets.map { $0.1 }) { target in
            if case .success(let module) = modules.module(for: target) { module.timeout } else { nil }
        }
        prober.watch(
            ids, timings: timings, thresholds: new.targets.map { owner.settings.thresholds($0.1) }, settings: settings,
            maintained: new.maintained, share: new.share, knownThrough: new.knownThrough, turn: new.turn, of: new.proberCount, at: now,
            wall: wall)
        tick()
    }

    /// For each target of `new`, the ID of the former target with the same series, whose counts it continues. A target with another address
    /// gets a new ID, but keeps its series. A target with other labels counts from 0, or a series that returns after a second edit would
    /// get the results of the time between.
    private func namesakes(of new: ProbeLoop.Order) -> [TargetID?] {
        let former: [String: (TargetID, Target)] = Dictionary((order?.targets ?? []).lazy.map { ($0.1.name, $0) }) { first, _ in first }
        return new.targets.map { _, target in
            former[target.name].flatMap { id, namesake in namesake.hasSeriesLabels(of: target) ? id : nil }
        }
    }

    private func tick() {
        let ended = threads.takeEnded().map(settlingDoubt)
        for (target, latest) in ended { judge(latest, of: target) }
        if owner.settings.countsResults {
            owner.results.withLock { results in
                for (target, latest) in ended { results.measurements.count(latest, of: target, by: prober, at: now) }
            }
        }
        let formerOverruns = prober.overruns
        let started = loop.now >= nextStart ? startDue() : 0
        var changed: [ProbeThreads.Ended] = []
        owner.results.withLock { results in
            results.statistics.begun += UInt64(started)
            results.isIsolated = prober.isIsolated
            results.statistics.late = prober.lateProbes
            results.statistics.overloaded += prober.overruns - formerOverruns
            for (target, latest) in ended {
                results.statistics.count(latest.result)
                if results.measurements.record(latest, recent: prober.recent(of: target), of: target) { changed.append((target, latest)) }
                guard latest.result.certificates != nil, let others = prober.alternatingCertificates(of: target) else { continue }
                results.measurements.add(others, to: target)
            }
        }
        if loop.now >= nextReport {
            lastReport = loop.now
            reportedRevision = prober.revision
            owner.report(prober.report(observer: owner.settings.observer, at: now))
        }
        for (target, latest) in changed {
            if let order, let position = ids.position(of: target) { owner.settings.causeChanged?(order.targets[position].1, latest.result) }
        }
        loop.cancel(timer)
        timer = loop.schedule(at: threads.sleep(until: min(nextStart, nextReport), soon: loop.now + startSpacing), tick)
    }

    private func settlingDoubt(_ ended: ProbeThreads.Ended) -> ProbeThreads.Ended {
        guard ended.latest.result.doubt != nil, !owner.settings.hasBeenUp(ended.target) else { return ended }
        return (ended.target, ProbeMeasurements.Latest(ended.latest.result.withoutDoubtfulOutcome, survey: ended.latest.survey))
    }

    private func judge(_ latest: ProbeMeasurements.Latest, of target: TargetID) {
        if let changes = latest.survey?.changes, !changes.isEmpty, let order, let position = ids.position(of: target) {
            for (alternative, result) in changes { owner.settings.alternativeChanged?(order.targets[position].1, alternative, result) }
        }
        guard let obstacle = latest.result.obstacle else {
            var facts: ProbeFacts = ProbeFacts(
                duration: latest.result.duration, certificates: latest.certificates, endedAt: latest.result.endedAt)
            facts.isTrial = latest.result.isTrial
            if let survey = latest.survey {
                facts.needsFallback = survey.needsFallback
                facts.knowsAllAddresses = survey.isComplete
            }
            let isRegular: Bool = prober.ended(target, latest.result.problem, facts: facts, at: now)
            if isRegular, let counted = latest.result.counted, prober.isUndisturbed(target, at: now) {
                owner.settings.counted?(target, counted)
                if !histogramIDs.isEmpty, let position = histogramIDs.position(of: target) {
                    owner.results.withLock { $0.measurements.responses.count(counted, at: position) }
                }
            }
            return
        }
        if let notice = ProbeNotice(obstacle), notices.admits(notice, at: now) { owner.notice(notice) }
        let isShortage = if case .shortage = obstacle { true } else { false }
        prober.endedWithoutResult(target, isShortage: isShortage, isOverload: obstacle == .overloaded, at: now)
    }

    /// Starts the probes that are due, and returns their number.
    private func startDue() -> Int {
        lastStart = loop.now
        let due = prober.takeDue(at: now, wall: wall).compactMap { id in ids.position(of: id).map { (target: id, plan: plans[$0]) } }
        for (target, lookup) in prober.freshLookups {
            guard let request = ids.position(of: target).map({ plans[$0].request }) else { continue }
            for name in request.doubtedNames { owner.environment.resolver.recheck(name, searches: lookup == .wholeSearch) }
            if lookup == .wholeSearch { request.noteLastProbeBeforePage() }
        }
        threads.start(due)
        return due.count
    }
}
