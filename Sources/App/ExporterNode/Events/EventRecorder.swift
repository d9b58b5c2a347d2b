import ClusterHealth
import EventRecord
import ExporterConfiguration
import Lifecycle
import Logging
import NodeReplica
import RaftCore
import ViewDocuments

/// Once a second, turns the inbox into events, summarises them, and hands them to the log and the disk.
actor EventRecorder: Service {
    private let inbox: EventInbox
    private let documents: Documents
    private let disk: RecordDisk
    private let problemChanged: @Sendable (String?) -> Void
    private var problem: String?
    /// Derives events from applied log entries. Nil until `run` has read from disk which entries are already recorded. The inbox is not
    /// read until then.
    private var applied: AppliedEvents?
    private var missing: MissingVoters = MissingVoters()
    private var damper: FlapDamper = FlapDamper()
    private var parents: Parents = Parents()
    private var dates: EventDates = EventDates()
    private var log: EventLog

    /// The interval at which the record's file is maintained, even without new events.
    private static let upkeepSeconds: Int = 10

    /// Creates a recorder that stores its events in the node's storage path.
    ///
    /// - Parameter problemChanged: called with the reason when recording fails, and with nil when it works again.
    init(
        _ configuration: NodeConfiguration, inbox: EventInbox, documents: Documents, logger: Logger,
        problemChanged: @escaping @Sendable (String?) -> Void
    ) {
        self.inbox = inbox
        self.documents = documents
        self.problemChanged = problemChanged
        disk = RecordDisk(
            configuration.events, directory: configuration.storagePath, member: configuration.cluster.member,
            hasRunBefore: inbox.hasRunBefore, agreedTime: { inbox.agreedTime })
        log = EventLog(logger)
    }

    func run() async throws {
        let told: LogIndex?? = await disk.flush { $0.toldThrough }
        applied = AppliedEvents(ViewStory(node: disk.member, toldThrough: told ?? nil))
        await cancelWhenGracefulShutdown { await self.follow() }
        collect()
        let stop: RecordedEvent = RecordedEvent(.node, "stopped", at: dates.time(at: SystemClock.moment()))
        record(exchange(&damper, with: FlapDamper()).pending + [stop])
        log.reportOmitted()
        await disk.flush { $0.close() }
    }

    /// Returns this node's own events that match the query, including the stored error responses of targets.
    func page(_ query: EventQuery, in targetSet: TargetSet) async -> EventPage {
        collect()
        let held: [RecordedEvent] = damper.pending
        let names: Set<String>? = query.names(in: targetSet)
        return await disk.flush { $0.page(query, names: names, listed: targetSet.targets, unwritten: held) }
            ?? EventPage(absence: disk.problem == nil ? .busy : .noRecord)
    }

    private func follow() async {
        for second in 0... {
            collect()
            let isUpkeep: Bool = second.isMultiple(of: Self.upkeepSeconds)
            if isUpkeep {
                record(damper.release(at: SystemClock.steadyMilliseconds))
                log.reportOmitted()
            }
            if isUpkeep || disk.hasQueuedRows { await disk.flush { _ in } }
            let latest: String? = disk.problem
            if latest != problem { problemChanged(latest) }
            problem = latest
            do { try await Task.sleep(for: .seconds(1)) } catch { return }
        }
    }

    private func collect() {
        guard applied != nil else { return }
        let content: EventInbox.Content = inbox.take()
        let now: Int64 = SystemClock.steadyMilliseconds
        let moment: Moment = SystemClock.moment()
        let learnsTime: Bool = exchange(&dates.agreed, with: content.agreedTime) == nil && content.agreedTime != nil
        if learnsTime { damper.correctDates(bootTime: dates.bootTime(at: moment)) }
        var events: [RecordedEvent] = content.probes.flatMap {
            dates.dated([RecordedEvent($0.result, of: $0.target, by: $0.alternative)], at: $0.moment)
        }
        events += content.events.flatMap { dates.dated([$0.event], at: $0.moment) }
        for step in content.steps {
            events += applied?.events(of: step, at: dates.time(at: step.moment)) ?? []
            let absences: [RecordedEvent] = missing.events(
                of: step.snapshot, standing: documents.standing(step.snapshot, at: moment), at: step.moment.wall.milliseconds)
            events += dates.dated(absences, at: step.moment)
        }
        events += dates.dated(missing.due(at: moment.wall.milliseconds), at: moment)
        if let targetSet = applied?.story.last?.view.targetSet { events = parents.marking(events, in: targetSet) }
        record(events.filter { damper.admits($0, at: now) }, lost: content.dropped)
        // The log has every verdict, including those that the damper keeps out of the record.
        for row in EventRow.rows(of: events.filter(Self.isVerdict)) { log.write(row.event, at: now) }
    }

    private static func isVerdict(_ event: RecordedEvent) -> Bool { event.kind == .down || event.kind == .up }

    private func record(_ events: [RecordedEvent], lost: Int = 0) {
        let rows: [EventRow] = EventRow.rows(of: events)
        let now: Int64 = SystemClock.steadyMilliseconds
        for row in rows where !Self.isVerdict(row.event) { log.write(row.event, at: now) }
        disk.enqueue(rows, lost: lost, toldThrough: applied?.story.toldThrough)
    }
}

extension SystemClock {
    /// The monotonic time in milliseconds, as `RateLimit` takes it.
    static var steadyMilliseconds: Int64 { moment().monotonic.nanoseconds / 1_000_000 }
}
