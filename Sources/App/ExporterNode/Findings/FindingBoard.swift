import ClusterHealth
import EventRecord
import Findings
import Logging
import NodeReplica
import RaftCore
import Synchronization

/// Collects and logs the findings (problems of the monitoring itself) that this node detects. Also holds the whole cluster's findings, for
/// the status and the metrics.
final class FindingBoard: Sendable {
    /// This node's name, which is the subject of most of its findings.
    let member: String
    private let logger: Logger
    private let events: EventInbox?
    private let state: Mutex<State>

    private struct State {
        var byDetector: [String: [Finding]] = [:]
        var tracker: FindingTracker
        /// The keys of the other members' findings that already existed when this process caught up with the cluster, and that still exist.
        /// Nil until the process has caught up. The value stays nil if the store was empty at startup, or if event recording is turned off.
        var inherited: [String]?

        var own: [Finding] { byDetector.sorted { $0.key < $1.key }.flatMap(\.value) }
    }

    /// Creates a board without any findings.
    ///
    /// - Parameter hold: the value of `--alert.for`.
    init(member: String, hold: Duration, logger: Logger, events: EventInbox?) {
        self.events = events
        self.member = member
        self.logger = logger
        state = Mutex(State(tracker: FindingTracker(hold: hold)))
    }

    var tracker: FindingTracker { state.withLock(\.tracker) }

    /// This node's own findings, in the form that its sample carries.
    var reported: [ReportedFinding] { Finding.report(state.withLock(\.own)) }

    /// Replaces all findings of one detector. The lines of a new finding are logged at once, and so are new lines about a file. Other
    /// causes, such as network errors, are not logged again, because they can change with every attempt.
    func report(_ findings: [Finding?], from detector: String) {
        let found: [Finding] = findings.compactMap(\.self)
        let former: [Finding] = state.withLock { $0.byDetector.updateValue(found, forKey: detector) ?? [] }
        for finding in found where !former.contains(finding) {
            let row: FindingRow = finding.row
            let known: [String] = former.filter { $0.key == finding.key }.flatMap(\.lines)
            guard known.isEmpty || row.scope == .member || row.isAboutFiles || finding.kind == .importIncomplete else { continue }
            for line in finding.lines where !known.contains(line) { logger.log(level: row.level.logged, line) }
        }
    }

    /// Joins this node's findings with those in the view, and logs which have begun and ended.
    func follow(_ snapshot: ReplicaSnapshot, atMilliseconds now: UInt64) {
        // Ignore the view while the node replays its log after a start, because the findings in it are old.
        let view: ClusterHealthView = snapshot.caughtUp ? snapshot.view : ClusterHealthView()
        let (due, changes): ([Finding], FindingTracker.Changes) = state.withLock { state in
            (state.tracker.due, state.tracker.update(view, own: (snapshot.status.id, state.own), atMilliseconds: now))
        }
        let ends: [RecordedEvent] = changes.ended.map {
            RecordedEvent($0, hasEnded: true, isBrief: $0.row.alert != nil && !due.contains($0))
        }
        let inherited: [String] = snapshot.caughtUp && events?.hasRunBefore == true ? updateInherited() : []
        let starts: [RecordedEvent] = changes.began.filter { !inherited.contains($0.key) }.map { RecordedEvent($0, hasEnded: false) }
        let dues: [RecordedEvent] = changes.becameDue.filter { !inherited.contains($0.key) }.map { RecordedEvent(due: $0) }
        events?.add(starts + dues + ends)
        for finding in changes.began { logger.log(level: finding.row.level.logged, finding.phrase, metadata: ["finding": finding.key]) }
        for finding in changes.ended { logger.info("resolved: \(finding.phrase)", metadata: ["finding": finding.key]) }
    }

    /// Updates and returns `State.inherited`. A restarted node has not seen the other members' findings begin, so it records only their
    /// ends. Findings that concern this node are not inherited, because after a restart of all nodes nobody else would record them.
    private func updateInherited() -> [String] {
        state.withLock { state in
            let foreign: [Finding] = state.tracker.present.filter { !$0.isOwn && $0.member != member && !$0.names.contains(member) }
            let keys: [String] = foreign.map(\.key).filter { state.inherited?.contains($0) ?? true }
            state.inherited = keys
            return keys
        }
    }
}

extension FindingRow.Level {
    fileprivate var logged: Logger.Level {
        switch self {
        case .notice: .notice
        case .advice, .warning: .warning
        case .error: .error
        }
    }
}
