/// Runs one probe's blocking call, bounded in time and never twice at once, and reports how it went.
struct ProbeLane<Value: Sendable>: Sendable {
    private let name: String
    private let timeout: Duration
    private let lane: BlockingLane
    private let call: @Sendable () throws(ProbeError) -> Value

    /// How a run ended.
    struct Outcome: Sendable {
        let value: Value?
        let result: ProbeResult
    }

    init(name: String, timeout: Duration, call: @escaping @Sendable () throws(ProbeError) -> Value) {
        self.name = name
        self.timeout = timeout
        self.call = call
        lane = BlockingLane(name: "health-probe-" + name, timeout: timeout)
    }

    /// Runs the call unless an earlier one still hangs. This always returns within the timeout.
    func run() async -> Outcome {
        let outcome = await lane.run { [call] in Result { () throws(ProbeError) in try call() } }
        switch outcome {
        case .returned(.success(let value), let duration):
            return Outcome(value: value, result: ProbeResult(name: name, success: true, duration: duration))
        case .returned(.failure(let error), let duration): return failure(error.description, duration: duration)
        case .timedOut(let duration): return failure("no response within \(seconds(timeout))", duration: duration)
        case .occupied(let duration): return failure("a run begun \(seconds(duration)) ago has not returned", duration: duration)
        }
    }

    private func failure(_ error: String, duration: Duration) -> Outcome {
        Outcome(value: nil, result: ProbeResult(name: name, success: false, duration: duration, error: error))
    }
}

/// Formats a duration as seconds with one decimal, for an error message.
private func seconds(_ duration: Duration) -> String {
    let tenths = milliseconds(duration) / 100
    return "\(tenths / 10).\(tenths % 10) s"
}
