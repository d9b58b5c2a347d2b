import ClusterHealth
import StatusDocuments

extension AskedNode {
    /// Asks the node for the cluster's wall time, in milliseconds since 1970. Ages and relative times go by it, because this machine's
    /// clock may be the wrong one.
    func wallMilliseconds() -> Int64 {
        let outcome: HTTPOutcome = HTTPFetch.all([request("/api/v1/view?proven=false")], within: StatusCommand.budgetSeconds)[0]
        return Self.wallMilliseconds(by: DocumentReader.document(ViewDocument.self, outcome))
    }

    /// The time of the view's round plus its age. This machine's clock is more exact, so it counts if it agrees, and without a view.
    static func wallMilliseconds(by view: ViewDocument?) -> Int64 {
        let own: Int64 = SystemCalls.wallMilliseconds()
        guard let roundAt = view?.roundAt, let age = view?.ageSeconds.flatMap({ Int64(exactly: ($0 * 1_000).rounded()) }) else {
            return own
        }
        let agreed: Int64 = roundAt.milliseconds &+ age
        return (agreed &- own).magnitude > MajorityClock.toleranceMilliseconds ? agreed : own
    }
}
