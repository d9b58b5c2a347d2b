/// Why a target fails now. This can differ from the label `reason`, which keeps the cause with which the outage began.
public struct PresentCause: Equatable, Sendable {
    /// A value of the label `reason`.
    public let reason: String
    /// The host that failed, if the target redirected the probe to another server.
    public let host: String?

    public init(reason: String, host: String? = nil) {
        self.reason = reason
        self.host = host
    }

    /// The target responds again, and the probers are only confirming its recovery.
    public static let responding: PresentCause = PresentCause(reason: "responds again")

    /// - Parameters:
    ///   - agreed: the latest cause that most probers have reported. If it is nil, this node's own cause is used.
    ///   - own: the cause that this node's own probe found. It is the only source of `host`, the server to which a redirect led.
    public init?(agreed: String?, respondsAgain: Bool, own: PresentCause?) {
        guard let reason = agreed ?? own?.reason else { return nil }
        self = respondsAgain ? .responding : PresentCause(reason: reason, host: own?.reason == reason ? own?.host : nil)
    }

    /// Picks the most frequent of `reasons`, or returns nil if there are none. In a tie, `first` wins, which is the cause with which the
    /// outage began. So one prober's trouble is not reported as a change of cause.
    ///
    /// - Parameter own: the cause that this node's own probe found. It is the only source of `host`, the server to which a redirect led.
    public init?(among reasons: [String], first: String, own: PresentCause?) {
        var counts: [(reason: String, count: Int)] = [(first, 0)]
        for reason in reasons.sorted() {
            if let known = counts.firstIndex(where: { $0.reason == reason }) {
                counts[known].count += 1
            } else {
                counts.append((reason, 1))
            }
        }
        guard let most = counts.max(by: { $0.count < $1.count }), most.count > 0 else { return nil }
        self.init(reason: most.reason, host: own?.reason == most.reason ? own?.host : nil)
    }

    /// Describes how the cause has changed, such as `first status 503, now times out`. Nil if there is nothing to add to the first cause.
    ///
    /// - Parameter isOver: whether to use the past tense for an alert that has ended, as in `first status 503, then timed out`.
    public func text(first: String, isOver: Bool = false) -> String? {
        let place: String? = host.map { " at \($0), after a redirect" }
        guard reason != first else { return place.map { Words.failure(reason) + $0 } }
        let last: String = isOver ? "then \(Words.failure(reason))" : "now \(reason == "silent" ? "times out" : Words.failure(reason))"
        return "first \(Words.failure(first)), \(last)\(place ?? "")"
    }
}
