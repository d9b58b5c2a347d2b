import EventLoops
import ExporterConfiguration
import Foundation
import Glibc
import Lifecycle
import Streams
import SystemIO

@testable import ExporterNode

/// A whole node in this process, as an operator meets it: with flags, ports, a store, a log and an admin socket.
///
///     try await withLiveNodes("a", "b") { nodes in
///         try await nodes[0].start()
///         try await nodes[1].start(["--cluster.join=\(nodes[0].members)"])
///         try await nodes[1].ask("/-/ready") { $0.status == 200 }
///     }
///
/// Each node has an address of the loopback network to itself, so that all can have the same ports.
actor LiveNode {
    nonisolated let name: String
    nonisolated let folder: String
    private nonisolated let host = "127." + (0..<3).map { _ in "\(UInt8.random(in: 2...250))" }.joined(separator: ".")
    private var hasRun = false
    private var running: (services: ServiceGroup, log: NodeLog, end: Task<Void, any Error>)?

    /// Where the other members dial it.
    nonisolated var members: String { "\(host):20301" }
    nonisolated var web: String { "\(host):20302" }

    init(name: String, folder: String) {
        self.name = name
        self.folder = folder
    }

    /// - Parameters:
    ///   - flags: they replace those that every node gets.
    ///   - beforeListening: runs after the node has checked its web port, and before the node opens it.
    /// - Throws: what keeps the node from starting.
    func start(_ flags: [String] = [], beforeListening: @Sendable () async throws -> Void = {}) async throws {
        let usual = [
            "--cluster.name=test", "--cluster.member=\(name)", "--cluster.listen-address=\(members)", "--web.listen-address=\(web)",
            "--storage.path=\(folder)", "--raft.heartbeat-interval=50ms", "--raft.election-timeout=500ms", "--health.interval=100ms",
            "--health.down-after=2s", "--health.up-after=0s",
        ].filter { usual in !flags.contains { $0.prefix { $0 != "=" } == usual.prefix { $0 != "=" } } }
        let configuration = try NodeConfiguration.load(arguments: usual + flags, environment: [:], hostName: "box")
        // It stays open: a late line must not reach another file that got its number.
        let descriptor = unsafe open(logPath, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o600)
        let log = NodeLog(configuration.log, descriptor: descriptor)
        let reloader = Reloader(
            running: configuration, read: { () throws(ConfigurationErrors) in configuration }, log: log, startedAt: SystemClock.wall())
        // The signals of the whole test run are not for this node.
        let reload = ReloadService(reloader: reloader, hangUps: await SignalTrap([]))
        let services = try await assembleOncePortsAreFree(configuration, executor: try LoopExecutor(name: name), log: log, reload: reload)
        try await beforeListening()
        running = (services, log, Task { try await services.run() })
    }

    /// Other tests start processes meanwhile. Such a process has copies of this node's sockets for a moment, also after the node has ended.
    private func assembleOncePortsAreFree(
        _ configuration: NodeConfiguration, executor: LoopExecutor, log: NodeLog, reload: ReloadService
    ) async throws -> ServiceGroup {
        for _ in 0..<100 where hasRun {
            do {
                return try await Exporter.assemble(
                    configuration, executor: executor, log: log, reload: reload, signals: [], stopLimit: .seconds(120))
            } catch {
                guard "\(error)".contains("the address is in use") else { throw error }
                try await Task.sleep(for: .milliseconds(100))
            }
        }
        hasRun = true
        return try await Exporter.assemble(
            configuration, executor: executor, log: log, reload: reload, signals: [], stopLimit: .seconds(120))
    }

    /// Stops it in order.
    func stop() async throws {
        running?.services.beginShutdown()
        try await waitForEnd()
    }

    /// - Throws: the reason why it could not go on.
    func waitForEnd() async throws {
        defer { running = nil }
        try await running?.end.value
    }

    private nonisolated var logPath: String { folder + ".log" }

    /// The messages of all its processes so far.
    var log: String {
        get throws {
            running?.log.output.flush(within: .seconds(120))
            return try String(contentsOfFile: logPath, encoding: .utf8)
        }
    }

    // MARK: Requests at the admin socket

    struct Answer: Sendable {
        let status: Int
        let text: String

        func document<Document: Decodable>(_ type: Document.Type = Document.self) throws -> Document {
            try JSONDecoder().decode(type, from: Data(text.utf8))
        }
    }

    /// The answer that was waited for did not come.
    struct Unanswered: Error, CustomStringConvertible { let description: String }

    /// Asks again and again until the answer is as expected, for two minutes at most.
    @discardableResult
    nonisolated func ask(
        _ target: String, method: String = "GET", body: String = "", until isExpected: (Answer) throws -> Bool
    ) async throws -> Answer {
        let begin = ContinuousClock.now
        var last = "nothing listens"
        while begin.duration(to: .now) < .seconds(120) {
            do {
                let answer = try await ask(target, method: method, body: body)
                if try isExpected(answer) { return answer }
                last = "\(answer.status) \(answer.text)"
            } catch is SystemError {
                // It has not opened its socket yet.
            }
            try await Task.sleep(for: .milliseconds(20))
        }
        throw Unanswered(description: "\(name) answers \(method) \(target): \(last)")
    }

    nonisolated func ask(_ target: String, method: String = "GET", body: String = "") async throws -> Answer {
        let request = "\(method) \(target) HTTP/1.1\r\nHost: test\r\nConnection: close\r\nContent-Length: \(body.utf8.count)\r\n\r\n\(body)"
        // A thread sends the request, because this task may wait for its turn for longer than the node waits for a request.
        let text: String = try await withCheckedThrowingContinuation { continuation in
            Thread.detachNewThread { continuation.resume(with: Result(catching: { try self.exchange(request) })) }
        }
        guard let end = text.firstRange(of: "\r\n\r\n"), let status = Int(text.split(separator: " ").dropFirst().first ?? "") else {
            throw Unanswered(description: "\(target): \(text)")
        }
        return Answer(status: status, text: String(text[end.upperBound...]))
    }

    /// Blocks until the node closes the connection.
    private nonisolated func exchange(_ request: String) throws -> String {
        guard let address = SocketAddress(socketPath: folder + "/admin.sock") else { throw SystemError(ENAMETOOLONG) }
        let descriptor = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        defer { close(descriptor) }
        var limit = timeval(tv_sec: 120, tv_usec: 0)
        guard unsafe setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &limit, socklen_t(MemoryLayout<timeval>.size)) == 0,
            unsafe address.withRaw({ unsafe connect(descriptor, $0, $1) }) == 0,
            unsafe send(descriptor, request, request.utf8.count, Int32(MSG_NOSIGNAL)) == request.utf8.count
        else { throw SystemError(errno) }
        var (bytes, part) = ([UInt8](), [UInt8](repeating: 0, count: 1 << 16))
        while case let count = unsafe read(descriptor, &part, part.count), count != 0 {
            if count > 0 { bytes += part[..<count] } else if errno != EINTR { throw SystemError(errno) }
        }
        return String(decoding: bytes, as: UTF8.self)
    }
}

extension Result where Failure == any Error {
    fileprivate init(_ body: () async throws -> Success) async {
        do { self = .success(try await body()) } catch { self = .failure(error) }
    }
}

/// Runs a body with nodes that are not started yet, and ends all of them afterwards.
func withLiveNodes(_ names: String..., body: ([LiveNode]) async throws -> Void) async throws {
    let folder = FileManager.default.temporaryDirectory.path + "/live-\(UInt32.random(in: 0 ... .max))"
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    let nodes = names.map { LiveNode(name: $0, folder: "\(folder)/\($0)") }
    let result = await Result { try await body(nodes) }
    for node in nodes { try? await node.stop() }
    try FileManager.default.removeItem(atPath: folder)
    try result.get()
}
