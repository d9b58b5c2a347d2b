import ClusterHealth
import EventRecord
import Foundation
import JSONText
import Logging
import NodeReplica
import RaftCore
import WireFormat

/// Collects the members' events. It needs no leader.
actor TimelineExchange {
    private let driver: NodeDriver
    /// The source of this node's own events. Nil if event recording is turned off.
    private let recorder: EventRecorder?
    private let questions: PeerQuestions
    private let logger: Logger
    /// The result of `latestView`, and the last entry applied to it. The result is cached, because any web client can ask for it.
    private var stored: (last: LogEntry, view: ClusterHealthView)?

    init(driver: NodeDriver, recorder: EventRecorder?, questions: PeerQuestions, logger: Logger) {
        self.driver = driver
        self.recorder = recorder
        self.questions = questions
        self.logger = logger
    }

    /// The reply to another member's query.
    func answer(_ request: [UInt8]) async throws -> [UInt8] {
        try await ownPage(JSONDecoder().decode(EventQuery.self, from: Data(request))).packed()
    }

    /// Collects a page of events from each member. Only this node's own page includes the targets' error responses.
    func pages(_ query: EventQuery, ownName: String) async -> [(node: String, page: EventPage)] {
        let snapshot: ReplicaSnapshot = driver.snapshot
        return await withTaskGroup(of: (node: String, page: EventPage).self) { group in
            group.addTask { (ownName, await self.ownPage(query)) }
            for member in snapshot.status.membership?.members ?? [] where member.id != snapshot.status.id {
                group.addTask { (member.name, await self.page(query, of: member.id)) }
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

    private func page(_ query: EventQuery, of peer: NodeID) async -> EventPage {
        do {
            return try await EventPage(packed: questions.ask(peer, about: .events, JSONText.encode(query)).get())
        } catch {
            logger.debug("got no events from node \(peer): \(error)")
            return EventPage(absence: error as? PeerQuestions.Failure == .busy ? .busy : .silent)
        }
    }
}
