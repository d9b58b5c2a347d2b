import ClusterHealth
import EventLoops
import NameResolution

/// Makes a built-in probe succeed when any address of the name does, and likewise for each name to which it is redirected.
///
/// The addresses that won last time go first, so a healthy target gets one run. If that run fails or is slow, all other addresses are
/// probed too. Whole probes race, not only connections, because a dead server behind a port forwarder still accepts. Each further address
/// gets one run, which repeats the redirects to its host. So the runs grow with the sum of the hosts' addresses, not with their product.
final class AddressRace {
    private let first: ProbeRun
    /// The routes of the runs that have not begun.
    private var waiting: [[Choice]] = []
    /// The hosts whose addresses are in the race. Nil stands for the target's own host.
    private var hosts: [String?] = []
    private var runs: [ProbeRun]
    private var results: [ProbeResult] = []
    private var completion: ((ProbeResult) -> Void)?

    /// The address that a run uses at one host of its route.
    struct Choice {
        let hop: Hop
        /// The position of the address among those of the host.
        let rank: Int

        /// Returns the address to use for `host`, normally `hop.address`. But a site may redirect each request to a different name. The run
        /// then takes the address at position `rank` among the new name's addresses, and the race gets no further runs.
        func address(of host: String?, among addresses: [NetworkAddress]) -> NetworkAddress {
            hop.host == host || addresses.contains(hop.address) ? hop.address : addresses[rank % addresses.count]
        }
    }

    private static let maximumAddresses = 16
    private static let maximumRuns: Int = 48

    private init(first: ProbeRun) {
        self.first = first
        runs = [first]
        completion = first.completion
        first.completion = ended
        first.race = self
    }

    /// Enters a host's other addresses into the race of a run. A new race takes over the run's completion.
    ///
    /// - Parameter own: the host and address that `run` itself probes.
    static func enter(_ addresses: [NetworkAddress], besides own: Hop, of run: ProbeRun) {
        let race: AddressRace = run.race ?? AddressRace(first: run)
        guard !race.hosts.contains(own.host) else { return }
        race.hosts.append(own.host)
        let room: Int = min(maximumAddresses - 1, maximumRuns - race.runs.count - race.waiting.count)
        for rank in addresses.indices.filter({ addresses[$0] != own.address }).prefix(room) {
            race.waiting.append(run.lookup.choices + [Choice(hop: Hop(host: own.host, address: addresses[rank]), rank: rank)])
        }
        run.whenSlow(race.startOthers)
    }

    /// Starts the waiting runs. Each run gets the whole timeout.
    private func startOthers() {
        while completion != nil, let route = waiting.popLast() {
            let run = first.worker.makeRun(first.request, completion: ended)
            run.race = self
            run.compression = first.compression
            run.lookup.given = route
            run.lookup.address = route.first?.hop.address
            runs.append(run)
            run.start()
        }
    }

    private func ended(_ result: ProbeResult) {
        guard let completion else { return }
        results.append(result)
        let isLast: Bool = waiting.isEmpty && results.count == runs.count
        guard result.isSuccess || isLast || result.obstacle == .stopped else { return startOthers() }
        self.completion = nil
        var chosen: ProbeResult = results.max { AddressRace.rank($0) < AddressRace.rank($1) } ?? result
        first.withLessons { lessons in
            if result.isSuccess { lessons.lastWinners = result.route }
            for one in results where !one.isSuccess {
                for hop in one.judgedHops(beside: result) { lessons.survey?.record(one, of: .address(hop), isUp: result.isSuccess) }
            }
        }
        for run in runs { run.giveUp(.stopped) }
        chosen.traffic = runs.reduce(into: ProbeTraffic()) { $0.add($1.traffic) }
        completion(chosen)
    }

    /// Ranks a run's result; the race reports the highest. A run without a result ranks above a failure, because its address might have
    /// responded, and so does a pooler that may serve other clients. Among failures, a response is the most informative, and a missing
    /// route the least. An address that this machine cannot even try ranks last, so that it casts no doubt on the other failures.
    private static func rank(_ result: ProbeResult) -> Int {
        switch result.outcome {
        case .success: 4
        case .noResult: 3
        case .failure where result.doubt == .ownPool: 3
        case .failure where result.doubt == .noIPv6Route: -1
        case .failure(let problem): problem.isResponse ? 2 : problem.kind == .unreachable ? 0 : 1
        }
    }
}

extension ProbeRun {
    /// Calls `body` if the run's next connection is not open after its head start, and also when a quarter of the timeout is over.
    func whenSlow(_ body: @escaping () -> Void) {
        schedule(after: min(request.connectTimeout / 4, Dialer.headStart)) { [connections] in if self.connections == connections { body() }
        }
        schedule(after: max(0, clockStart + request.timeout / 4 - loop.now), body)
    }
}
