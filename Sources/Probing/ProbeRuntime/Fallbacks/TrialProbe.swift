/// A probe that first tries what the target's other probes avoid: another address, or gzip.
///
/// When the trial fails or is slow, an ordinary probe gives the verdict, so a trial changes no state. The trial still runs to its own
/// timeout, because an address that is merely slower has not failed.
final class TrialProbe {
    let alternative: FallbackSurvey.Alternative
    private let request: ProbeRequest
    private let worker: ProbeWorker
    private var completion: ((ProbeResult) -> Void)?
    private var rescue: ProbeRun?
    /// The result of the run that tested the unused address or gzip. The survey gets it together with `verdict`, because a failure says
    /// nothing about one address if the whole target is down.
    private var own: ProbeResult?
    private var verdict: ProbeResult?

    private init(
        _ alternative: FallbackSurvey.Alternative, _ request: ProbeRequest, _ worker: ProbeWorker,
        _ completion: @escaping (ProbeResult) -> Void
    ) {
        self.alternative = alternative
        self.request = request
        self.worker = worker
        self.completion = completion
    }

    static func start(
        _ alternative: FallbackSurvey.Alternative, of request: ProbeRequest, on worker: ProbeWorker,
        completion: @escaping (ProbeResult) -> Void
    ) {
        let trial: TrialProbe = TrialProbe(alternative, request, worker, completion)
        let run: ProbeRun = worker.makeRun(request, completion: trial.ended)
        run.trial = trial
        if alternative == .gzip { run.compression = CompressionChoice() }
        run.start()
    }

    func startRescue() {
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
        var verdict: ProbeResult = result
        // If DNS did not give the address to test, and the run succeeded with another one, the run counts as an ordinary probe.
        verdict.isTrial = own.map { !$0.isSuccess || alternative.isTaken(by: $0) } ?? true
        self.verdict = verdict
        record()
        completion(verdict)
    }

    private func record() {
        guard let own, let verdict else { return }
        request.record(trial: own, of: alternative, verdict: verdict)
    }
}
