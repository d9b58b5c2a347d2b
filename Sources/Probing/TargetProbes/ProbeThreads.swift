import ClusterHealth
import EventLoops
import ProbeRuntime
import RaftCore
import Synchronization
import SystemIO

/// Spreads scheduled probes over threads, and collects their results; confined to the scheduler's thread.
///
/// Waking a thread costs about as much as a TCP probe. So light probes stay on the scheduler's thread, the others leave in batches, and
/// results wait for the scheduler's next tick when that is near.
final class ProbeThreads {
    typealias Ended = (target: TargetID, latest: ProbeMeasurements.Latest)

    let local: ProbeWorker
    private let environment: ProbeEnvironment
    private let outbox: Outbox
    private var threads: [LoopThread<ProbeWorker>] = []
    private var width = 1
    private var keepsLightProbes = true
    private var nextThread = 0

    private static let batchSize = 16
    /// The probes a second for each worker thread, and the light probes a second for the scheduler's thread. Both rates leave a thread
    /// mostly idle, so that measured times include little waiting.
    private static let ratePerThread = 100.0
    private static let maximumLocalRate = 5_000.0

    /// The results that wait for the scheduler: at most one for each probe in flight.
    private final class Outbox: Sendable {
        let state = Mutex((ended: [Ended](), nextTick: Int64.min))
        private let wake: @Sendable () -> Void

        private static let longestWait = 50 * MonotonicClock.millisecond

        init(wake: @escaping @Sendable () -> Void) { self.wake = wake }

        func add(_ result: ProbeResult, _ survey: FallbackSurvey? = nil, of target: TargetID) {
            let latest = ProbeMeasurements.Latest(result, survey: survey)
            let limit = result.ended.nanoseconds + Outbox.longestWait
            let mustWake = state.withLock { state in
                state.ended.append((target, latest))
                return state.ended.count == 1 && state.nextTick > limit
            }
            if mustWake { wake() }
        }
    }

    /// Creates the worker for the scheduler's own loop. Other threads start when they get work.
    ///
    /// - Parameter wake: makes the scheduler tick, from any thread.
    init(_ loop: IOLoop, _ environment: ProbeEnvironment, wake: @escaping @Sendable () -> Void) {
        local = ProbeWorker(loop, environment)
        self.environment = environment
        outbox = Outbox(wake: wake)
    }

    /// Chooses the number of threads for a list, up to one for each CPU. They start when they get work.
    func size(for plans: [ProbePlan]) {
        var light = 0.0
        var heavy = 0.0
        for plan in plans {
            let rate = 1e9 / Double(max(1, plan.timing.interval.wholeNanoseconds))
            if plan.isLight { light += rate } else { heavy += rate }
        }
        keepsLightProbes = light <= ProbeThreads.maximumLocalRate
        width = min(1 + Int((keepsLightProbes ? heavy : heavy + light) / ProbeThreads.ratePerThread), IOLoop.cpuCount)
    }

    func start(_ due: [(target: TargetID, plan: ProbePlan)]) {
        var batch: [(TargetID, ProbeRequest)] = []
        for (target, plan) in due {
            if plan.isLight, keepsLightProbes {
                local.start(plan.request) { [outbox, request = plan.request] in outbox.add($0, request.survey(after: $0), of: target) }
                continue
            }
            batch.append((target, plan.request))
            if batch.count == ProbeThreads.batchSize { handOver(exchange(&batch, with: [])) }
        }
        if !batch.isEmpty { handOver(batch) }
    }

    /// Takes the waiting results. New results do not wake the scheduler until it calls `sleep`.
    func takeEnded() -> [Ended] { outbox.state.withLock { exchange(&$0, with: ([], .min)).ended } }

    /// Records when the scheduler will tick next, so that a new result wakes it only if that tick is far off.
    ///
    /// - Returns: when the scheduler must tick: at `wanted`, or by `soon` if results have arrived meanwhile.
    func sleep(until wanted: Int64, soon: Int64) -> Int64 {
        outbox.state.withLock { state in
            state.nextTick = state.ended.isEmpty ? wanted : min(wanted, soon)
            return state.nextTick
        }
    }

    func stop() {
        local.shutDown()
        for thread in threads { thread.stop() }
    }

    private func handOver(_ batch: [(TargetID, ProbeRequest)]) {
        nextThread = (nextThread + 1) % width
        do throws(SystemError) {
            while threads.count <= nextThread { threads.append(try ProbeWorker.thread(environment)) }
        } catch {
            for (target, _) in batch { outbox.add(ProbeResult(.shortage(error.description)), of: target) }
            return
        }
        threads[nextThread].execute { [outbox, now = MonotonicClock.now] worker in
            for (target, request) in batch {
                worker.start(request, submittedAt: now) { outbox.add($0, request.survey(after: $0), of: target) }
            }
        }
    }
}
