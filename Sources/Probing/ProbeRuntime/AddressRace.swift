import ClusterHealth
import EventLoops
import NameResolution

/// Makes a built-in probe succeed when any address of the name does.
///
/// The address that won last time goes first, so a healthy target gets one probe. When it fails or is slow, all others are probed too.
/// Whole probes race, not only connections, because a dead server behind a port forwarder still accepts.
final class AddressRace {
    private let first: ProbeRun
    private var waiting: [NetworkAddress]
    private var runs: [ProbeRun]
    private var undecided: Int
    private var best: ProbeResult?
    private var results: [ProbeResult] = []
    private var completion: ((ProbeResult) -> Void)?

    private static let maximumAddresses = 16

    private init(first: ProbeRun, others: [NetworkAddress]) {
        self.first = first
        (waiting, runs, undecided, completion) = (others, [first], others.count + 1, first.completion)
    }

    /// Takes over the completion of a run, and returns the address that this run probes.
    static func begin(with run: ProbeRun, among addresses: [NetworkAddress]) -> NetworkAddress {
        var others = Array(addresses.prefix(maximumAddresses))
        let own = others.remove(at: run.withLessons { $0.lastWinner }.flatMap(others.firstIndex) ?? 0)
        let race = AddressRace(first: run, others: others)
        run.completion = race.ended
        run.whenSlow(race.startOthers)
        return own
    }

    /// Each has the whole timeout.
    private func startOthers() {
        while completion != nil, let address = waiting.popLast() {
            let run = first.worker.makeRun(first.request, completion: ended)
            (run.lookup.address, run.compression) = (address, first.compression)
            runs.append(run)
            run.start()
        }
    }

    private func ended(_ result: ProbeResult) {
        guard let completion else { return }
        undecided -= 1
        results.append(result)
        var chosen = best.flatMap { AddressRace.rank($0) >= AddressRace.rank(result) ? $0 : nil } ?? result
        best = chosen
        guard result.isSuccess || undecided == 0 || result.obstacle == .stopped else { return startOthers() }
        self.completion = nil
        first.withLessons { lessons in
            if result.isSuccess { lessons.lastWinner = result.address }
            for one in results {
                if let address = one.address { lessons.survey?.record(one, of: .address(address), isUp: result.isSuccess) }
            }
        }
        for run in runs { run.giveUp(.stopped) }
        chosen.traffic = runs.reduce(into: ProbeTraffic()) { $0.add($1.traffic) }
        completion(chosen)
    }

    /// An address without a result might have responded. Among failures, a response says most, and a missing route least.
    private static func rank(_ result: ProbeResult) -> Int {
        switch result.outcome {
        case .success: 4
        case .noResult: 3
        case .failure(let problem): problem.isAnswer ? 2 : problem.kind == .unreachable ? 0 : 1
        }
    }
}

extension ProbeRun {
    /// Calls `body` when the run has had its head start, up to twice.
    func whenSlow(_ body: @escaping () -> Void) {
        schedule(after: min(request.connectTimeout / 4, Dialer.headStart)) { if !self.hasConnected { body() } }
        schedule(after: request.timeout / 4, body)
    }
}
