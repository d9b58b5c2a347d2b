import ClusterHealth
import NodeReplica
import RaftCore
import ResponseHistory
import StatusDocuments
import Synchronization
import ViewDocuments

/// Collects targets' response times from their probers.
final class ResponseTimeSource: Sendable {
    private let driver: NodeDriver
    private let recorder: ResponseRecorder
    private let questions: PeerQuestions
    /// Each peer is asked one query at a time, so that the replies never queue in front of Raft's messages.
    private let turns: Mutex<[NodeID: Turns]> = Mutex([:])

    /// For how long a query keeps its peer's turn, although its reader may have given up. A narrow link is still busy with the reply then.
    private static let longestTurn: Duration = .seconds(10)

    private typealias Reason = MissingProberDocument.Reason

    init(driver: NodeDriver, recorder: ResponseRecorder, questions: PeerQuestions) {
        self.driver = driver
        self.recorder = recorder
        self.questions = questions
    }

    /// Asks all probers of the targets at once.
    ///
    /// - Parameters:
    ///   - positions: the targets, as positions in the view's target set.
    ///   - ranges: at least one. Together they may have up to 360 days.
    ///   - timeout: how long each query may take. A prober gets one query for about a thousand targets times ranges.
    func collect(_ positions: [Int], in view: ClusterHealthView, ranges: [Hours], within timeout: Duration = PeerQuestions.replyTimeout)
        async -> CollectedResponses
    {
        let targetSet: TargetSet = view.targetSet
        let voters: [Membership.Member] = view.membership?.members.filter { $0.role == .voter } ?? []
        var collected: CollectedResponses = CollectedResponses(targetCount: positions.count, ranges: ranges)
        let named: Set<String> = Set(positions.lazy.flatMap { targetSet.proberNames(at: $0) ?? [] })
        for name in named.subtracting(voters.map(\.name)) { collected.add(missing: name, .notAVoter) }
        // In the order of the target set, the IDs pack best, and each query reads neighbouring rows.
        let order: [Int] = positions.indices.sorted { positions[$0] < positions[$1] }
        await withTaskGroup(of: (name: String, targets: [Int], replies: Result<[ResponseReply], Reason>).self) { group in
            for voter in voters {
                let own: [Int] = order.filter { targetSet.isProbed(at: positions[$0], by: voter.name) }
                guard !own.isEmpty else { continue }
                let pages: [ResponseQuery] = ResponseQuery.pages(of: own.map { targetSet.rows[positions[$0]].id }, ranges: ranges)
                group.addTask { (voter.name, own, await self.replies(to: pages, of: voter.id, within: timeout)) }
            }
            for await (name, targets, replies) in group {
                switch replies {
                case .success(let all): collected.add(all, of: name, targets: targets)
                case .failure(let reason): collected.add(missing: name, reason)
                }
            }
        }
        return collected
    }

    /// The reply to another member's query.
    func answer(_ request: [UInt8]) async -> [UInt8] {
        guard let query = ResponseQuery(packed: request) else { return [] }
        return await recorder.reply(to: query, within: PeerQuestions.replyTimeout)?.packed ?? []
    }

    private func replies(to pages: [ResponseQuery], of prober: NodeID, within timeout: Duration) async -> Result<[ResponseReply], Reason> {
        let isOwn: Bool = prober == driver.snapshot.status.id
        var replies: [ResponseReply] = []
        for query in pages {
            let result: Result<ResponseReply, Reason>? =
                isOwn
                ? await recorder.reply(to: query, within: timeout).map { .success($0) }
                : await reply(to: query, of: prober, within: timeout)
            switch result ?? .failure(isOwn ? .busy : .noResponse) {
            case .success(let reply) where reply.figures == nil: return .failure(.noHistory)
            case .success(let reply): replies.append(reply)
            case .failure(let reason): return .failure(reason)
            }
        }
        return .success(replies)
    }

    private func reply(to query: ResponseQuery, of peer: NodeID, within timeout: Duration) async -> Result<ResponseReply, Reason>? {
        let queue: Turns = turns.withLock { turns in
            let queue: Turns = turns[peer] ?? Turns()
            turns[peer] = queue
            return queue
        }
        return await queue.take(within: timeout) { [questions] () -> Result<ResponseReply, Reason>? in
            switch await questions.ask(peer, about: .responseTimes, query.packed, within: Self.longestTurn) {
            case .success(let packed): return ResponseReply(packed: packed, to: query).map { .success($0) } ?? .failure(.noHistory)
            case .failure(let failure): return .failure(failure == .busy ? .busy : .noResponse)
            }
        }
    }
}
