public import ClusterHealth

/// Why a response is not acceptable.
public struct HTTPFailure: Error, Equatable, Sendable {
    public let problem: TargetProblem
    public let detail: String
    /// The server says that it has not acted on the request, so any request may be repeated. Source: RFC 9113, §8.7.
    private(set) var isUnprocessed: Bool = false

    public init(_ problem: TargetProblem, _ detail: String) {
        self.problem = problem
        self.detail = detail
    }

    /// Creates a failure with a custom reason.
    ///
    /// - Parameter reason: a few fixed words, because it becomes a label value.
    public init(reason: String, _ detail: String) { self.init(TargetProblem(reason: reason), detail) }

    static let incomplete = closed("the connection closed before the response was complete")
    static let headersTooLarge = malformed(
        "the response has more than \(ResponseHead.maximumBytes >> 10) KiB or \(ResponseHead.maximumFields) lines of headers")

    public static func bodyTooLarge(limit: Int) -> Self { Self(reason: "body too large", "the body has more than \(limit) bytes") }
    static func closed(_ detail: String) -> Self { Self(TargetProblem(.closed), detail) }
    static func closed(_ detail: String, isUnprocessed: Bool) -> Self {
        var failure: Self = closed(detail)
        failure.isUnprocessed = isUnprocessed
        return failure
    }
    static func malformed(_ detail: String) -> Self { Self(TargetProblem(.malformed), detail) }
    static func invalidHTTP2(_ cause: String) -> Self { malformed("the response is not valid HTTP/2: \(cause)") }
}
