import ClusterHealth
import ExporterConfiguration
import Findings
import HostCollectors
import Lifecycle
import NodeReplica
import RaftCore
import ResponseHistory
import Synchronization

/// Keeps this node's `ResponseFile` in step with the list and the time. It uses the file on a separate thread, with a timeout, so that a
/// hung disk blocks no caller for long.
final class ResponseRecorder: Service {
    private let driver: NodeDriver
    private let findings: FindingBoard
    private let member: String
    private let lane: BlockingLane = BlockingLane(name: "response times", timeout: .seconds(5))
    private let turns: Turns = Turns()
    /// Only the thread of `lane` takes this lock.
    private let disk: Mutex<Disk>

    private struct Disk {
        var file: ResponseFile
        var told: Situation?
    }

    /// All that the file must follow.
    private struct Situation: Equatable {
        let lastID: TargetID
        /// Nil while the node has not read its list yet. An empty list would count as the removal of all targets.
        let targets: [Target]?
        let hour: Int64
        let isTimeKnown: Bool

        init(_ snapshot: ReplicaSnapshot, at wall: WallTime) {
            lastID = snapshot.view.targetSet.lastID
            targets = snapshot.caughtUp || !snapshot.view.targetSet.targets.isEmpty ? snapshot.view.targetSet.targets : nil
            hour = Hours.number(at: wall)
            isTimeKnown = snapshot.agreedTime != nil
        }
    }

    /// The history leaves this much more room than the finding about a full disk asks for. That is also more than the record of events
    /// leaves, so the history is the first to stop.
    private static let reservedBytes: UInt64 = 48 << 20
    /// The interval at which a failure is tried again, and the finding is checked.
    private static let upkeepSeconds: Int = 10
    private static let hangsAfter: Duration = .seconds(30)

    init(_ configuration: NodeConfiguration, tally: ResponseTally, driver: NodeDriver, findings: FindingBoard) {
        self.driver = driver
        self.findings = findings
        member = configuration.cluster.member
        let directory: String = configuration.storagePath
        let limits: ResourceLimits = configuration.health.limits
        disk = Mutex(
            Disk(file: ResponseFile(directory: directory, tally: tally) { limits.hasRoom(for: Self.reservedBytes, in: directory) }))
    }

    func run() async throws {
        await cancelWhenGracefulShutdown { await self.follow() }
        await use(mayBeRefused: false) { $0.flush() }
    }

    /// This node's own figures. Nil if the disk is too slow or too busy.
    func reply(to query: ResponseQuery) async -> ResponseReply? { await use { $0.reply(to: query) } }

    private func follow() async {
        var seen: Situation?
        for second in 0... {
            let situation: Situation = Situation(driver.snapshot, at: driver.wall)
            let isUpkeep: Bool = second.isMultiple(of: Self.upkeepSeconds)
            if isUpkeep || situation != seen {
                let problem: ResponseFile.Problem?? = await use(mayBeRefused: false) { file in
                    if isUpkeep { file.retry() }
                    return file.problem
                }
                if let problem { report(problem) }
            }
            seen = situation
            do { try await Task.sleep(for: .seconds(1)) } catch { return }
        }
    }

    private func report(_ problem: ResponseFile.Problem?) {
        let finding: Finding? =
            switch problem {
            case .failing(let cause): Finding(.responseTimesFailing, of: member, cause: cause)
            case .damaged(let cause): Finding(.responseTimesDamaged, of: member, cause: cause)
            case nil: nil
            }
        findings.report([finding], from: "response times")
    }

    /// Brings the file up to date, and then runs `body` on it.
    @discardableResult
    private func use<Value: Sendable>(mayBeRefused: Bool = true, _ body: @escaping @Sendable (inout ResponseFile) -> Value) async -> Value?
    {
        await turns.take(mayBeRefused: mayBeRefused) { [self] () -> Value? in
            switch await lane.run({ self.work(body) }) {
            case .returned(let value, _): return value
            case .occupied(let since) where since > Self.hangsAfter: report(.failing("the disk does not finish a call"))
            case .occupied, .timedOut: break
            }
            return nil
        }
    }

    private func work<Value: Sendable>(_ body: @Sendable (inout ResponseFile) -> Value) -> Value {
        let snapshot: ReplicaSnapshot = driver.snapshot
        let wall: WallTime = driver.wall
        let situation: Situation = Situation(snapshot, at: wall)
        return disk.withLock { disk in
            if let targets = situation.targets, targets != disk.told?.targets || situation.lastID != disk.told?.lastID {
                disk.file.follow(targets, ids: snapshot.view.targetSet.rows.map(\.id))
            }
            disk.file.advance(to: wall, isKnown: situation.isTimeKnown)
            disk.told = situation
            return body(&disk.file)
        }
    }
}
