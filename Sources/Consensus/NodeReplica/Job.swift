import ClusterHealth
import RaftCore
import WireFormat

/// Work whose cost grows with the target list. A job reads only its own copy of the state, so it can run on another thread and does not
/// delay heartbeats.
///
///     case .run(let job): queue.async { hand(.finished(job.run())) }
public struct Job: Equatable, Sendable {
    let work: Work

    enum Work: Equatable, Sendable {
        case apply(Committed, to: ClusterHealthView)
        case draft(TargetSetDraft.Request)
        case compare(position: Int, SourcePoll, by: NodeID, ClusterHealthView)
    }

    /// A replica has at most one `apply` job and one `draft` job at a time. The raw values are part of the recording format.
    public enum Kind: UInt8, Sendable {
        case apply = 1
        case draft, compare
    }

    public struct Outcome: Sendable {
        public let kind: Kind
        let value: Value
    }

    enum Value: Sendable {
        case applied(Committed.Result, ClusterHealthView)
        case drafted(TargetSetDraft)
        /// `flaw` is nil for a valid report. Otherwise it says why the leader would be unable to decode the report.
        case compared(position: Int, SourceReport, flaw: String?)
    }

    init(_ work: Work) { self.work = work }

    public var kind: Kind {
        switch work {
        case .apply: .apply
        case .draft: .draft
        case .compare: .compare
        }
    }

    /// Does the work, which takes up to a second of CPU time.
    public func run() -> Outcome {
        switch work {
        case .apply(let committed, var view):
            let result: Committed.Result = committed.apply(to: &view)
            return Outcome(kind: kind, value: .applied(result, view))
        case .draft(let request): return Outcome(kind: kind, value: .drafted(TargetSetDraft(request)))
        case .compare(let position, let poll, let node, let view):
            let report: SourceReport = SourceReport(poll, by: node, targetSet: view.targetSet, members: view.membership)
            return Outcome(kind: kind, value: .compared(position: position, report, flaw: report.flaw))
        }
    }
}

extension Replica {
    mutating func finished(_ outcome: Job.Outcome) {
        switch outcome.value {
        case .applied(let result, let newView): applied(result, newView)
        case .drafted(let draft): targetSetQueue.drafted(draft)
        case .compared: break
        }
    }

    /// Whether work on the active targets and on `list` is large enough to run as a `Job`.
    func isLong(_ list: TargetList?) -> Bool {
        view.targetSet.rows.count + (list?.targets.count ?? 0) > configuration.inlineTargets || list?.size ?? 0 > Replica.inlineBytes
    }

    /// The largest list, entry or snapshot that is handled inline, without a job.
    static let inlineBytes: Int = 64 << 10
}
