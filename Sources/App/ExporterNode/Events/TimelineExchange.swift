import ClusterHealth
import EventRecord
import Foundation
import JSONText
import Lifecycle
import Logging
import NodeReplica
import RaftCore
import WireFormat

/// Asks the other members for their events, and replies to them. It needs no leader.
///
/// Timeline frames share the links with Raft, and anybody who reaches a web port can cause them. So their size and rate are capped.
actor TimelineExchange: Service {
    private let driver: NodeDriver
    /// The source of this node's own events. Nil if event recording is turned off.
    private let recorder: EventRecorder?
    private let logger: Logger
    /// The requests that wait for a peer's reply, by sequence number.
    private var awaited: [UInt64: (peer: NodeID, reply: AsyncStream<[UInt8]>.Continuation)] = [:]
    private var repliesInFlight: Int = 0
    /// The result of `latestView`, and the last entry applied to it. The result is cached, because any web client can ask for it.
    private var stored: (last: LogEntry, view: ClusterHealthView)?
    /// The rate limits for outgoing requests and replies, for all peers together. Each allows a burst of 32 KiB, and then 25 KiB a second.
    private var requestLimit: RateLimit = RateLimit(burst: 32, thenEveryMilliseconds: 40)
    private var replyLimit: RateLimit = RateLimit(burst: 32, thenEveryMilliseconds: 40)

    /// The timeout for a peer's reply. It stays below the 3 s that the status page waits.
    private static let replyTimeout: Duration = .seconds(2)
    private static let maximumWaitMilliseconds: Int64 = 700
    private static let maximumRepliesInFlight: Int = 8

    init(driver: NodeDriver, recorder: EventRecorder?, logger: Logger) {
        self.driver = driver
        self.recorder = recorder
        self.logger = logger
    }

    func run() async throws {
        await cancelWhenGracefulShutdown { [self] in
            await withDiscardingTaskGroup { group in
                for await (frame, peer) in driver.timelineFrames.stream {
                    guard await takes(frame, from: peer) else { continue }
                    group.addTask { await self.reply(to: frame, of: peer) }
                }
            }
        }
    }

    /// Collects a page of events from each member. Only this node's own page includes the targets' error responses.
    func pages(_ query: EventQuery, ownName: String) async -> [(node: String, page: EventPage)] {
        let snapshot: ReplicaSnapshot = driver.snapshot
        return await withTaskGroup(of: (node: String, page: EventPage).self) { group in
            group.addTask { (ownName, await self.ownPage(query)) }
            for member in snapshot.status.membership?.members ?? [] where member.id != snapshot.status.id {
                group.addTask { (member.name, await self.page(query, of: member.id, snapshot)) }
            }
            var pages: [(node: String, page: EventPage)] = []
            for await page in group { pages.append(page) }
            return pages
        }
    }

    /// Returns the view in which a query's names and labels are looked up. A node that has started without a quorum has not applied its log
    /// yet. In that case, this method applies the stored entries to a copy of the view.
    func latestView() async -> ClusterHealthView {
        guard !driver.snapshot.caughtUp else {
            stored = nil
            return driver.snapshot.view
        }
        let (published, unapplied): (ReplicaSnapshot, [LogEntry]) = await driver.snapshotAndUnappliedEntries
        guard let last = unapplied.last else { return published.view }
        if let stored, stored.last.index == last.index, stored.last.term == last.term { return stored.view }
        var view: ClusterHealthView = published.view
        do {
            for entry in unapplied { try view.apply(entry) }
        } catch {
            logger.debug("looks up labels without the end of its log: \(error)")
        }
        stored = (last, view)
        return view
    }

    private func ownPage(_ query: EventQuery) async -> EventPage {
        let targetSet: TargetSet = query.labels.isEmpty ? driver.snapshot.view.targetSet : await latestView().targetSet
        return await recorder?.page(query, in: targetSet) ?? EventPage(absence: .noRecord)
    }

    private func page(_ query: EventQuery, of peer: NodeID, _ snapshot: ReplicaSnapshot) async -> EventPage {
        guard snapshot.peers[peer]?.isUp == true else { return EventPage(absence: .silent) }
        // The sequence number is random, so that a late reply to this node's former process matches nothing.
        let sequence: UInt64 = UInt64.random(in: 0 ... .max)
        let (replies, reply) = AsyncStream.makeStream(of: [UInt8].self, bufferingPolicy: .bufferingOldest(1))
        defer { awaited[sequence] = nil }
        do {
            let content: [UInt8] = try JSONText.encode(query)
            guard let wait = Self.reserve(content, in: &requestLimit) else { return EventPage(absence: .busy) }
            try await Task.sleep(for: wait)
            awaited[sequence] = (peer, reply)
            await driver.send(TimelineFrame(sequence: sequence, isReply: false, content: content), to: peer)
            let timeout: Task<Void, any Error> = Task {
                try await Task.sleep(for: Self.replyTimeout)
                reply.finish()
            }
            defer { timeout.cancel() }
            for await packed in replies { return packed.isEmpty ? EventPage(absence: .busy) : try EventPage(packed: packed) }
        } catch {
            logger.debug("got no events from node \(peer): \(error)")
        }
        return EventPage(absence: .silent)
    }

    /// Handles a received frame. A reply is passed to the request that waits for it. A request gets an empty reply, which means "busy", if
    /// too many replies are in flight.
    ///
    /// - Returns: whether the frame is a request that the caller must reply to. It then counts in `repliesInFlight`.
    private func takes(_ frame: TimelineFrame, from peer: NodeID) async -> Bool {
        if frame.isReply {
            if let request = awaited[frame.sequence], request.peer == peer { request.reply.yield(frame.content) }
            return false
        }
        guard repliesInFlight < Self.maximumRepliesInFlight else {
            await driver.send(TimelineFrame(sequence: frame.sequence, isReply: true, content: []), to: peer)
            return false
        }
        repliesInFlight += 1
        return true
    }

    private func reply(to request: TimelineFrame, of peer: NodeID) async {
        defer { repliesInFlight -= 1 }
        do {
            let content: [UInt8] = try await ownPage(JSONDecoder().decode(EventQuery.self, from: Data(request.content))).packed()
            let wait: Duration? = Self.reserve(content, in: &replyLimit)
            try await Task.sleep(for: wait ?? .zero)
            await driver.send(TimelineFrame(sequence: request.sequence, isReply: true, content: wait == nil ? [] : content), to: peer)
        } catch {
            logger.debug("sends no events to node \(peer): \(error)")
        }
    }

    /// Charges a frame's content against a rate limit.
    ///
    /// - Returns: how long these bytes have to wait; nil if they may not be sent.
    private static func reserve(_ content: [UInt8], in limit: inout RateLimit) -> Duration? {
        guard content.count <= TimelineFrame.maximumBytes else { return nil }
        let units: Int = content.count / 1_024 + 1
        return limit.reserve(units, waitingAtMost: maximumWaitMilliseconds, at: SystemClock.steadyMilliseconds).map { .milliseconds($0) }
    }
}
