import EventLoops
import RaftCore
import Synchronization

// A scheduled target has a `FallbackSurvey` only while one of its hosts has several addresses, or its probes avoid gzip.
extension ProbeRequest {
    /// Takes over what the same target's probes have learned before an edit of its labels, or a reload of the modules.
    public func inherit(from former: ProbeRequest) {
        guard isBuiltIn, former.isBuiltIn, address == former.address else { return }
        let learned: ProbeLessons = former.lessons.withLock { $0 }
        lessons.withLock {
            $0.compression = learned.compression
            $0.lastWinners = learned.lastWinners
            $0.survey = learned.survey
            $0.databases = learned.databases
            $0.greeting = learned.greeting
        }
    }

    /// Updates the survey. Call this with the final result of each scheduled probe.
    ///
    /// - Returns: the survey, with its changes since the last call.
    public func survey(after verdict: ProbeResult) -> FallbackSurvey? {
        lessons.withLock { lessons in
            let avoidsGzip: Bool = !lessons.compression.isAllowed
            guard lessons.survey != nil || (avoidsGzip && verdict.isSuccess) else { return nil }
            var survey: FallbackSurvey = lessons.survey.take() ?? FallbackSurvey(at: verdict.ended)
            survey.conclude(verdict, avoidsGzip: avoidsGzip)
            lessons.survey = survey.entries.isEmpty ? nil : survey
            lessons.survey?.changes = []
            return survey
        }
    }

    func takeTrial(on loop: IOLoop) -> FallbackSurvey.Alternative? {
        lessons.withLock { lessons in
            guard lessons.survey != nil else { return nil }
            let winners: [Hop] = lessons.lastWinners
            return lessons.survey?.takeTrial(besides: winners, at: MonotonicInstant(nanoseconds: loop.now))
        }
    }

    func record(trial result: ProbeResult, of alternative: FallbackSurvey.Alternative, verdict: ProbeResult) {
        lessons.withLock { lessons in
            lessons.survey?.record(trial: result, of: alternative, verdict: verdict)
            if alternative == .gzip, result.isSuccess { lessons.compression = CompressionChoice() }
        }
    }
}
