/// Why a target fails now. The verdict, and with it the label `reason`, keeps the first cause of an outage.
public struct PresentCause: Equatable, Sendable {
    /// A value of the label `reason`.
    public let reason: String
    /// The other server to which a redirect has led.
    public let host: String?

    public init(reason: String, host: String? = nil) { (self.reason, self.host) = (reason, host) }

    /// The probers only confirm its recovery.
    public static let responding: PresentCause = PresentCause(reason: "responds again")

    /// - Parameters:
    ///   - agreed: the outage's last cause. Without one, this node's own counts.
    ///   - own: this node's, which alone knows of a redirect.
    public init?(agreed: String?, respondsAgain: Bool, own: PresentCause?) {
        guard let reason = agreed ?? own?.reason else { return nil }
        self = respondsAgain ? .responding : PresentCause(reason: reason, host: own?.reason == reason ? own?.host : nil)
    }

    /// The most frequent cause; nil without any. A tie goes to the first cause, so that one prober's trouble is not told as a change.
    ///
    /// - Parameter own: this node's, which alone knows of a redirect.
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

    /// Such as `first status 503, now times out`. Nil when the first cause says it all.
    ///
    /// - Parameter isOver: for an alert that has ended: `first status 503, then timed out`.
    public func text(first: String, isOver: Bool = false) -> String? {
        let place: String? = host.map { " at \($0), after a redirect" }
        guard reason != first else { return place.map { Words.failure(reason) + $0 } }
        let last: String = isOver ? "then \(Words.failure(reason))" : "now \(reason == "silent" ? "times out" : Words.failure(reason))"
        return "first \(Words.failure(first)), \(last)\(place ?? "")"
    }
}
