import Addresses
import EventLoops
import Glibc
import NodeReplica
import RaftCore
import SystemIO
import TLS
import Testing
import WireFormat

@testable import ClusterTransport
@testable import Streams

struct HostAndPortTests {
    @Test(
        "A host and a port are read, an IPv6 host from brackets",
        arguments: [
            ("a.example:10311", "a.example", 10_311), ("127.0.0.1:0", "127.0.0.1", 0), ("[::1]:65535", "::1", 65_535),
        ])
    func reads(text: String, host: String, port: Int) {
        #expect(HostAndPort(text) == HostAndPort(host: host, port: port))
        #expect(HostAndPort(text)?.description == text)
    }

    @Test("Anything else is refused", arguments: ["", "a", ":1", "a:", "a:65536", "a:-1", "::1:80", "[a]:1", "a b:1", "a:1x"])
    func refuses(text: String) { #expect(HostAndPort(text) == nil) }

    @Test(
        "Only loopback is loopback",
        arguments: [
            ("127.0.0.1:1", true), ("127.9.9.9:1", true), ("localhost:1", true), ("[::1]:1", true), ("0.0.0.0:1", false), ("[::]:1", false),
            ("127.example:1", false), ("10.0.0.1:1", false),
        ])
    func loopback(text: String, expected: Bool) { #expect(HostAndPort(text)?.isLoopback == expected) }
}

struct BackoffTests {
    @Test func `the first wait is none, the next double from 10 ms to the maximum`() {
        var backoff = Backoff(maximum: .milliseconds(100))
        let waits = (0..<8).map { _ in backoff.next(jitter: 0).wholeMilliseconds }
        #expect(waits == [0, 10, 20, 40, 80, 100, 100, 100])
    }

    @Test func `jitter shortens a wait by half at most`() {
        var backoff = Backoff(maximum: .milliseconds(100))
        for _ in 0..<10 { _ = backoff.next(jitter: 1) }
        let waits = [1, 7, 0.5, -1].map { backoff.next(jitter: $0) }
        #expect(waits == [50, 50, 75, 100].map { .milliseconds($0) })
    }

    @Test func `a broken connection is dialled at once, but not more than once a second`() {
        var backoff = Backoff(maximum: .seconds(1))
        let start = SuspendingClock.now
        for _ in 0..<10 { _ = backoff.next(jitter: 0) }
        let breaks: [Duration] = [.zero, .milliseconds(999), .seconds(1)]
        let waits = breaks.map { moment -> Duration in
            backoff.connectionBroke(at: start + moment)
            return backoff.next(jitter: 0)
        }
        #expect(waits == [.zero, .milliseconds(10), .zero])
    }

    @Test func `the wait stays at the maximum for ever`() {
        var backoff = Backoff(maximum: .seconds(3_600))
        for _ in 0..<1_000 { _ = backoff.next(jitter: 0) }
        let wait = backoff.next(jitter: 0)
        #expect(wait == .seconds(3_600))
    }

    @Test func `a peer that refused in words is asked again after the longest wait`() {
        var backoff = Backoff(maximum: .seconds(1))
        backoff.peerRefused()
        let wait = backoff.next(jitter: 0)
        #expect(wait == .seconds(1))
    }
}

struct ProblemWordsTests {
    @Test(
        "A failed dial is told in plain words, and only a refusal counts as one",
        arguments: [
            (ECONNREFUSED, "connection refused"), (ETIMEDOUT, "no response"), (EHOSTUNREACH, "its machine cannot be reached"),
            (ENETUNREACH, "its network cannot be reached"), (ECONNRESET, "connection lost"), (EPIPE, "connection lost"),
            (EACCES, "Permission denied"),
        ])
    func dials(number: CInt, words: String) {
        let error = Dialler.Failure([SystemError(number)])
        #expect(connectionProblem(error.cause) == words)
        #expect(error.isRefused == (number == ECONNREFUSED))
    }

    @Test(
        "A failed handshake is told in plain words, which say whose certificate is at fault",
        arguments: [
            (TLSError.Cause.untrustedCertificate, "the other side's certificate has expired or does not come from this node's CA"),
            (.alert(.unknownCA), "the other side does not know the CA of this node's certificate"),
            (.alert(.certificateExpired), "the other side says that this node's certificate has expired"),
            (.alert(.certificateRequired), "the other side wants a certificate, and this node has shown none"),
            (.alert(.badCertificate), "the other side does not accept this node's certificate"),
            (.alert(.certificateUnknown), "the other side does not accept this node's certificate"),
            (.missingCertificate, "the other side has shown no certificate"),
            (.notTLS, "the other side does not speak TLS"),
            (.other, "TLS failed: something else"),
        ])
    func alerts(cause: TLSError.Cause, words: String) {
        #expect(tlsProblem(TLSError(cause: cause, description: "something else")) == words)
    }

    @Test(
        "An address that cannot be listened on is told in plain words",
        arguments: [
            (EADDRINUSE, "the address is in use"), (EACCES, "permission denied"), (EADDRNOTAVAIL, "the address is not this machine's"),
            (EMFILE, "Too many open files"),
        ])
    func listening(number: CInt, words: String) { #expect(listenProblem(SystemError(number)) == words) }

    /// glibc returns -5 for a name that has no address, and shows its name only to GNU programs.
    @Test(
        "A name without an address is told from name servers that do not answer",
        arguments: [
            (EAI_NONAME, "name not found"), (-5, "name not found"), (EAI_AGAIN, "no response from the name server"),
            (EAI_FAIL, "name lookup failed: Non-recoverable failure in name resolution"),
        ])
    func lookups(status: CInt, words: String) { #expect(SystemNames.failure(status).description == words) }
}

struct OutboundQueueTests {
    private func item(_ number: UInt8, size: Int = 1, expendable: Bool = false) -> OutboundQueue.Item {
        OutboundQueue.Item(buffer: Array(repeating: number, count: size), expendable: expendable)
    }

    private func contents(_ queue: OutboundQueue) -> [UInt8] {
        var queue = queue
        var result: [UInt8] = []
        while let buffer = queue.popFirst() { result.append(buffer.first ?? 0) }
        return result
    }

    @Test func `a full queue drops the oldest expendable frame first, then the oldest`() {
        var queue = OutboundQueue(maximumFrames: 3, maximumBytes: 100)
        let dropped = [item(1), item(2, expendable: true), item(3), item(4)].map { queue.append($0) }
        #expect(dropped == [0, 0, 0, 1])
        #expect(contents(queue) == [1, 3, 4])
        let last = queue.append(item(5))
        #expect(last == 1)
        #expect(contents(queue) == [3, 4, 5])
    }

    @Test func `only pings, heartbeats and their answers are expendable`() {
        func raft(_ body: Message.Body) -> Frame { .raft(Message(term: Term(1), body: body), nil) }
        let ping = Ping(sequence: 1, sentNanoseconds: 1)
        let expendable = [
            .ping(ping), .pong(Pong(to: ping)), raft(.heartbeat(Heartbeat(commit: .zero, round: 1))),
            raft(.heartbeatReply(HeartbeatReply(round: 1))),
        ]
        let others = [numbered(1), bulky(1), raft(.timeoutNow), .rejection(Rejection(reason: .removed, text: ""))]
        #expect((expendable + others).map(\.isExpendable) == [true, true, true, true, false, false, false, false])
    }

    @Test func `bytes are bounded as well as frames`() {
        var queue = OutboundQueue(maximumFrames: 100, maximumBytes: 10)
        _ = queue.append(item(1, size: 4))
        _ = queue.append(item(2, size: 4))
        let dropped = [queue.append(item(3, size: 9)), queue.append(item(4, size: 11))]
        #expect(dropped == [2, 1])
        #expect(contents(queue) == [3])
        #expect(queue.bytes == 9)
        let removed = queue.removeAll()
        #expect(removed == 1)
        #expect(queue.bytes == 0 && queue.count == 0)
    }

    @Test func `a queue may be filled to its last byte`() {
        var queue = OutboundQueue(maximumFrames: 100, maximumBytes: 10)
        let dropped = [4, 6, 10].map { queue.append(item(UInt8($0), size: $0)) }
        #expect(dropped == [0, 0, 2])
        #expect(contents(queue) == [10])
    }

    @Test func `the count of bytes follows every way in and out`() {
        var queue = OutboundQueue(maximumFrames: 5, maximumBytes: 50)
        var generator = SystemRandomNumberGenerator()
        for _ in 0..<5_000 {
            if Int.random(in: 0..<3, using: &generator) == 0 {
                _ = queue.popFirst()
            } else {
                _ = queue.append(item(1, size: Int.random(in: 1...20, using: &generator), expendable: Bool.random(using: &generator)))
            }
            var copy = queue
            var bytes = 0
            while let buffer = copy.popFirst() { bytes += buffer.count }
            #expect(bytes == queue.bytes && queue.bytes <= 50 && queue.count <= 5)
            #expect(copy.bytes == 0)
        }
    }
}

struct RejectionLogTests {
    @Test func `each kind is new once, and forgotten when too many others came`() {
        var log = RejectionLog(maximum: 2)
        let keys = ["a", "b", "c"].map { RejectionLog.Key(address: $0, member: nil, kind: "garbage") }
        let answers = [0, 0, 1, 2, 2, 0].map { log.isNew(keys[$0], at: .now) }
        #expect(answers == [true, false, true, true, false, true])
    }

    @Test func `many kinds have so many lines a minute, and one that was held back comes later`() {
        var log = RejectionLog(maximum: 1_000)
        let start = SuspendingClock.now
        let keys = (0..<100).map { RejectionLog.Key(address: "\($0)", member: nil, kind: "garbage") }
        let logged = keys.filter { log.isNew($0, at: start) }
        #expect(logged.count == LineBudget.linesPerMinute)
        let isLastNew = log.isNew(keys[99], at: start + .seconds(59))
        let isLastNewLater = log.isNew(keys[99], at: start + .seconds(60))
        #expect(!isLastNew && isLastNewLater)
    }
    @Test func `a rejection that is known takes no line from a new one`() {
        var log = RejectionLog(maximum: 10)
        let now = SuspendingClock.now
        let keys = ["a", "b"].map { RejectionLog.Key(address: $0, member: nil, kind: "garbage") }
        let answers = (0..<100).map { _ in log.isNew(keys[0], at: now) }
        #expect(answers.count { $0 } == 1)
        let isOtherNew = log.isNew(keys[1], at: now)
        #expect(isOtherNew)
    }
}
