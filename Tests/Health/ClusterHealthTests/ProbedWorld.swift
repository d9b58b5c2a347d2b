import ClusterHealth
import HealthFixtures
import ProbeScheduling
import RaftCore

/// Runs one prober against servers that a closure plays, in virtual time.
struct ProbedWorld {
    var prober: Prober
    let timings: [TargetTiming]?
    private(set) var now = MonotonicInstant(nanoseconds: 0)
    /// The wall clock minus the monotonic one, in milliseconds.
    var wallOffset: Int64 = 1_700_000_000_000
    /// Each probe that began, in order.
    private(set) var begun: [(target: TargetID, at: MonotonicInstant)] = []
    /// When the probes began that had to make a whole search for their names.
    var searches: [MonotonicInstant] = []
    private var underWay: [(ends: MonotonicInstant, target: TargetID, problem: TargetProblem?)] = []
    /// How a target answers a probe that begins at an instant, and after how many milliseconds.
    var answer: (TargetID, MonotonicInstant) -> (TargetProblem?, after: Int64) = { _, _ in (nil, 1) }
    /// Whether the system permits a probe of a target that begins at an instant.
    var isPermitted: (TargetID, MonotonicInstant) -> Bool = { _, _ in true }
    /// The results of the targets that have an entry here are counted.
    var counters: [TargetID: ResultCounter] = [:]
    /// Whether the probe that ends at an instant has tested another address.
    var isTrial: (MonotonicInstant) -> Bool = { _ in false }

    static let observer = Fixture.a

    init(count: UInt32, turn: Int = 0, of proberCount: Int = 1, timing: TargetSetTiming = .standard, timings: [TargetTiming]? = nil) {
        self.timings = timings
        prober = Prober(timing: timing, startedAt: now)
        watch(count: count, turn: turn, of: proberCount)
    }

    var wall: WallTime { WallTime(milliseconds: wallOffset + now.nanoseconds / 1_000_000) }
    var report: TargetReport { prober.report(observer: ProbedWorld.observer, at: now) }

    /// What the report says of a target; nil when it is reached.
    func stage(_ target: UInt32) -> TargetException.Stage? { report.exceptions.first { $0.target == TargetID(target) }?.stage }

    mutating func watch(count: UInt32, maintained: [TargetID] = [], turn: Int = 0, of proberCount: Int = 1) {
        prober.watch(
            (0..<count).map { TargetID($0 + 1) }, timings: timings, maintained: maintained, knownThrough: TargetID(count), turn: turn,
            of: proberCount, at: now, wall: wall)
    }

    /// - Parameter after: called each time when probes have begun or ended; returns whether to go on.
    mutating func run(seconds: Double, after: (ProbedWorld) -> Bool = { _ in true }) {
        let end = now.moved(byNanoseconds: Int64(seconds * 1e9))
        while true {
            let next = min(prober.nextDue, underWay.first?.ends ?? .never)
            guard next <= end else { break }
            now = max(now, next)
            step()
            if !after(self) { return }
        }
        now = end
    }

    /// The process stands still. The world goes on.
    mutating func freeze(seconds: Double) {
        now = now.moved(byNanoseconds: Int64(seconds * 1e9))
        // A late process sees that its probes have run out of time.
        for position in underWay.indices { underWay[position].problem = .silent }
    }

    private mutating func step() {
        while let first = underWay.first, first.ends <= now {
            underWay.removeFirst()
            prober.ended(first.target, first.problem, at: now)
            count(isTrial(now) ? .trial : first.problem == nil ? .success : .failure, of: first.target)
        }
        for target in prober.takeDue(at: now, wall: wall) {
            begun.append((target, now))
            if prober.freshLookups.contains(where: { $0 == (target, .wholeSearch) }) { searches.append(now) }
            guard isPermitted(target, now) else {
                prober.endedWithoutResult(target, at: now)
                count(.noResult, of: target)
                continue
            }
            let (problem, milliseconds) = answer(target, now)
            let ends = now.moved(byNanoseconds: milliseconds * 1_000_000)
            let place = underWay.lastIndex { $0.ends <= ends }.map { $0 + 1 } ?? 0
            underWay.insert((ends, target, problem), at: place)
        }
    }

    private mutating func count(_ outcome: ResultCounter.Outcome, of target: TargetID) {
        guard var counter = counters[target] else { return }
        prober.count(outcome, of: target, in: &counter, at: now)
        counters[target] = counter
    }
}

/// A random sequence that depends only on its seed.
struct SeededLots {
    private var state: UInt64

    init(seed: UInt64) { state = seed }

    /// True with a chance in thousandths.
    mutating func draw(_ thousandths: UInt64) -> Bool {
        state &+= 0x9E37_79B9_7F4A_7C15
        var mixed = state
        mixed = (mixed ^ (mixed >> 30)) &* 0xBF58_476D_1CE4_E5B9
        mixed = (mixed ^ (mixed >> 27)) &* 0x94D0_49BB_1331_11EB
        return (mixed ^ (mixed >> 31)) % 1_000 < thousandths
    }
}
