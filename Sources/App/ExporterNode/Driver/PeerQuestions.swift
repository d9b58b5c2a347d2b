import EventRecord
import Lifecycle
import Logging
import NodeReplica
import RaftCore
import WireFormat

/// Asks other members for their own data, and replies to them. It needs no leader.
///
/// These frames share the links with Raft, and anybody who reaches a web port can cause them. So their size and rate are capped.
actor PeerQuestions {
    /// What a question is about. The raw values are sent.
    enum Topic: UInt32 {
        case events = 0
        case responseTimes = 1
    }

    enum Failure: Error { case silent, busy }

    /// Returns the reply to a request. An empty reply means "busy".
    typealias Answer = @Sendable (Topic, [UInt8]) async throws -> [UInt8]

    private let driver: NodeDriver
    private let logger: Logger
    /// The requests that wait for a peer's reply, by sequence number.
    private var awaited: [UInt64: (peer: NodeID, reply: AsyncStream<[UInt8]>.Continuation)] = [:]
    private var repliesInFlight: Int = 0
    /// The rate limits for outgoing requests and replies, for all peers together.
    private var requestLimits: Limits = Limits()
    private var replyLimits: Limits = Limits()

    /// Each topic allows a burst, and then 25 KiB a second. Response times have the larger burst, because a report needs many replies. It
    /// fills no link, because `ResponseTimeSource` waits for each reply before it asks for the next.
    private struct Limits {
        private var events: RateLimit = RateLimit(burst: 32, thenEveryMilliseconds: 40)
        private var responseTimes: RateLimit = RateLimit(burst: 2_048, thenEveryMilliseconds: 40)

        private static let maximumWaitMilliseconds: Int64 = 700

        /// - Returns: how long these bytes have to wait; nil if they may not be sent.
        mutating func reserve(_ content: [UInt8], about topic: Topic) -> Duration? {
            guard content.count <= TimelineFrame.maximumBytes else { return nil }
            let limit: WritableKeyPath<Limits, RateLimit> = topic == .events ? \.events : \.responseTimes
            let units: Int = content.count / 1_024 + 1
            return self[keyPath: limit].reserve(units, waitingAtMost: Self.maximumWaitMilliseconds, at: SystemClock.steadyMilliseconds)
                .map { .milliseconds($0) }
        }
    }

    /// The timeout for a peer's reply. It stays below the 3 s that the status page waits.
    static let replyTimeout: Duration = .seconds(2)
    private static let maximumRepliesInFlight: Int = 8

    init(driver: NodeDriver, logger: Logger) {
        self.driver = driver
        self.logger = logger
    }

    func ask(_ peer: NodeID, about topic: Topic, _ content: [UInt8], within timeout: Duration = replyTimeout) async
        -> Result<[UInt8], Failure>
    {
        guard driver.snapshot.peers[peer]?.isUp == true else { return .failure(.silent) }
        guard let wait = requestLimits.reserve(content, about: topic) else { return .failure(.busy) }
        // The sequence number is random, so that a late reply to this node's former process matches nothing.
        let sequence: UInt64 = UInt64.random(in: 0 ... .max)
        let (replies, reply) = AsyncStream.makeStream(of: [UInt8].self, bufferingPolicy: .bufferingOldest(1))
        do { try await Task.sleep(for: wait) } catch { return .failure(.silent) }
        awaited[sequence] = (peer, reply)
        defer { awaited[sequence] = nil }
        await driver.send(TimelineFrame(sequence: sequence, isReply: false, content: content, topic: topic.rawValue), to: peer)
        let timer: Task<Void, any Error> = Task {
            try await Task.sleep(for: timeout)
            reply.finish()
        }
        defer { timer.cancel() }
        for await packed in replies { return packed.isEmpty ? .failure(.busy) : .success(packed) }
        return .failure(.silent)
    }

    /// Handles the received frames until the task is cancelled.
    fileprivate nonisolated func serve(_ answer: @escaping Answer) async {
        await withDiscardingTaskGroup { group in
            for await (frame, peer) in driver.timelineFrames.stream {
                guard await takes(frame, from: peer) else { continue }
                group.addTask { await self.reply(to: frame, of: peer, answer) }
            }
        }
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

    private func reply(to request: TimelineFrame, of peer: NodeID, _ answer: Answer) async {
        defer { repliesInFlight -= 1 }
        guard let topic = Topic(rawValue: request.topic) else { return }
        do {
            let content: [UInt8] = try await answer(topic, request.content)
            let wait: Duration? = replyLimits.reserve(content, about: topic)
            try await Task.sleep(for: wait ?? .zero)
            await driver.send(TimelineFrame(sequence: request.sequence, isReply: true, content: wait == nil ? [] : content), to: peer)
        } catch {
            logger.debug("sends no reply to node \(peer): \(error)")
        }
    }
}

/// Replies to the other members' questions, and hands their replies to `PeerQuestions`.
struct PeerAnswerService: Service {
    let questions: PeerQuestions
    let answer: PeerQuestions.Answer

    func run() async throws { await cancelWhenGracefulShutdown { await questions.serve(answer) } }
}
