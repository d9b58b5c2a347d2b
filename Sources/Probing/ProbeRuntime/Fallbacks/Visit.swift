import NameResolution

/// A probe that begins with a way which the target's other probes avoid: another address, or gzip.
///
/// When the visit fails or is slow, an ordinary probe gives the verdict, so a visit changes no state. The visit still runs to its own
/// timeout, because an address that is merely slower has not failed.
final class Visit {
    private let way: FallbackSurvey.Way
    private let request: ProbeRequest
    private let worker: ProbeWorker
    private var completion: ((ProbeResult) -> Void)?
    private var rescue: ProbeRun?
    /// The survey gets these two together, because a failure says nothing about one way while the whole target fails.
    private var own: ProbeResult?
    private var isUp: Bool?

    private init(_ way: FallbackSurvey.Way, _ request: ProbeRequest, _ worker: ProbeWorker, _ completion: @escaping (ProbeResult) -> Void) {
        (self.way, self.request, self.worker, self.completion) = (way, request, worker, completion)
    }

    static func start(
        _ way: FallbackSurvey.Way, of request: ProbeRequest, on worker: ProbeWorker, completion: @escaping (ProbeResult) -> Void
    ) {
        let visit: Visit = Visit(way, request, worker, completion)
        let run: ProbeRun = worker.makeRun(request, completion: visit.ended)
        run.visit = visit
        if way == .gzip { run.compression = CompressionChoice() }
        run.start()
    }

    /// - Returns: the address to probe; nil when it has just left DNS.
    func begin(with run: ProbeRun, among addresses: [NetworkAddress]) -> NetworkAddress? {
        run.whenSlow(startRescue)
        let wanted: NetworkAddress? = way.address ?? run.withLessons { $0.lastWinner }
        return addresses.first { $0 == wanted } ?? (way == .gzip ? addresses.first : nil)
    }

    private func startRescue() {
        guard completion != nil, rescue == nil else { return }
        // A worker without a mailbox is shutting down.
        guard worker.mailbox != nil else { return decide(ProbeResult(.stopped)) }
        let run: ProbeRun = worker.makeRun(request, completion: decide)
        rescue = run
        run.start()
    }

    private func ended(_ result: ProbeResult) {
        own = result
        guard completion != nil else { return record() }
        if result.isSuccess { decide(result) } else { startRescue() }
    }

    private func decide(_ result: ProbeResult) {
        guard let completion = completion.take() else { return }
        let running: ProbeRun? = rescue.take()
        running?.giveUp(.stopped)
        isUp = result.isSuccess
        record()
        var verdict: ProbeResult = result
        verdict.isVisit = true
        completion(verdict)
    }

    private func record() {
        guard let own, let isUp else { return }
        request.record(visit: own, of: way, isUp: isUp)
    }
}
