import ClusterHealth
import EventRecord
import ExporterConfiguration
import Lifecycle
import Logging
import NodeReplica
import RaftCore

/// Once a second, turns the inbox into events, summarises them, and hands them to the log and the disk.
actor EventRecorder: Service {
    private let inbox: EventInbox
    private let disk: RecordDisk
    private let problemChanged: @Sendable (String?) -> Void
    private var problem: String?
    private var applied: AppliedEvents = AppliedEvents()
    private var damper: FlapDamper = FlapDamper()
    private var log: EventLog

    /// Every so many seconds it looks after the file, also without events.
    private static let upkeepSeconds: Int = 10

    /// - Parameter problemChanged: gets why nothing is recorded, and nil when that is over.
    init(_ configuration: NodeConfiguration, inbox: EventInbox, logger: Logger, problemChanged: @escaping @Sendable (String?) -> Void) {
        self.inbox = inbox
        self.problemChanged = problemChanged
        disk = RecordDisk(configuration.events, directory: configuration.storagePath, member: configuration.cluster.member)
        log = EventLog(logger)
    }

    func run() async throws {
        await cancelWhenGracefulShutdown { await self.follow() }
        collect()
        record(exchange(&damper, with: FlapDamper()).pending + [RecordedEvent(.node, "stopped", at: SystemClock.wall().milliseconds)])
        log.reportOmitted()
        await disk.flush { $0.close() }
    }

    /// This node's part of a timeline, with the error responses.
    func page(_ query: EventQuery, names: Set<String>?) async -> EventPage {
        collect()
        let held: [RecordedEvent] = damper.pending
        guard var page = await disk.flush(then: { $0.page(query, names: names) }) else {
            return EventPage(absence: disk.problem == nil ? .busy : .noRecord)
        }
        page.add(unwritten: held, query, names: names)
        return page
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
        let (content, now): (EventInbox.Content, Int64) = (inbox.take(), SystemClock.steadyMilliseconds)
        var events: [RecordedEvent] = content.probes.map { RecordedEvent($0.result, of: $0.target) } + content.events
        for (snapshot, time) in content.snapshots { events += applied.events(upTo: snapshot, at: time) }
        record(events.filter { damper.admits($0, at: now) }, lost: content.dropped)
    }

    private func record(_ events: [RecordedEvent], lost: Int = 0) {
        let (rows, now): ([EventRow], Int64) = (EventRow.rows(of: events), SystemClock.steadyMilliseconds)
        for row in rows { log.write(row.event, at: now) }
        disk.enqueue(rows, lost: lost)
    }
}

extension SystemClock {
    /// For a `RateLimit`.
    static var steadyMilliseconds: Int64 { moment().monotonic.nanoseconds / 1_000_000 }
}
