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
    private let tally: ResponseTally
    private let findings: FindingBoard
    private let member: String
    private let lane: BlockingLane = BlockingLane(name: "response times", timeout: .seconds(5))
    private let turns: Turns = Turns()
    /// Only the thread of `lane` takes this lock.
    private let disk: Mutex<Disk>

    private struct Disk {
        var file: ResponseFile
        var told: List?
    }

    /// What tells one list of targets from another.
    private struct List: Equatable {
        let lastID: TargetID
        let targets: [Target]
        let isCurrent: Bool

        init(_ snapshot: ReplicaSnapshot) {
            lastID = snapshot.view.targetSet.lastID
            targets = snapshot.view.targetSet.targets
            isCurrent = snapshot.caughtUp
        }
    }

    /// The history leaves this much more room than the finding about a full disk asks for. That is also more than the record of events
    /// leaves, so the history is the first to stop.
    private static let reservedBytes: UInt64 = 48 << 20
    /// The interval at which a failure is tried again, and the finding is checked.
    private static let upkeepSeconds: Int = 10
    /// For how long a stop waits for a slow disk. The whole shutdown may take 15 s.
    private static let longestStop: Duration = .seconds(8)
    private static let hangsAfter: Duration = .seconds(30)

    init(_ configuration: NodeConfiguration, tally: ResponseTally, driver: NodeDriver, findings: FindingBoard) {
        self.driver = driver
        self.tally = tally
        self.findings = findings
        member = configuration.cluster.member
        let directory: String = configuration.storagePath
        let limits: ResourceLimits = configuration.health.limits
        disk = Mutex(
            Disk(file: ResponseFile(directory: directory, tally: tally) { limits.hasRoom(for: Self.reservedBytes, in: directory) }))
    }

    func run() async throws {
        await cancelWhenGracefulShutdown { await self.follow() }
        let deadline: ContinuousClock.Instant = .now + Self.longestStop
        while ContinuousClock.now < deadline {
            let problem: ResponseFile.Problem?? = await turns.take(within: deadline - .now) {
                await self.use { file in
                    file.flush()
                    return file.problem
                }
            }
            if let problem { return report(problem) }
            try await Task.sleep(for: .milliseconds(100))
        }
        report(.failing("the disk is too slow to store them before the node stops"))
    }

    /// This node's own figures. Nil if the disk is too slow or too busy.
    func reply(to query: ResponseQuery, within timeout: Duration) async -> ResponseReply? {
        await turns.take(within: timeout) { await self.use { $0.reply(to: query) } }
    }

    private func follow() async {
        var seen: (list: List, hour: Int64)?
        for second in 0... {
            let snapshot: ReplicaSnapshot = driver.snapshot
            let wall: WallTime = SystemClock.moment().wall(by: snapshot.agreedTime)
            tally.advance(to: wall, isKnown: snapshot.agreedTime != nil)
            let present: (list: List, hour: Int64) = (List(snapshot), Hours.number(at: wall))
            let isUpkeep: Bool = second.isMultiple(of: Self.upkeepSeconds)
            if isUpkeep || present.list != seen?.list || present.hour != seen?.hour {
                let problem: ResponseFile.Problem?? = await turns.take {
                    await self.use { file in
                        if isUpkeep { file.retry() }
                        return file.problem
                    }
                }
                if let problem { report(problem) }
            }
            seen = present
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

    /// Brings the file up to date, and then runs `body` on it. Call this only in a turn.
    private func use<Value: Sendable>(_ body: @escaping @Sendable (inout ResponseFile) -> Value) async -> Value? {
        switch await lane.run({ self.work(body) }) {
        case .returned(let value, _): return value
        case .occupied(let since) where since > Self.hangsAfter: report(.failing("the disk does not finish a call"))
        case .occupied, .timedOut: break
        }
        return nil
    }

    private func work<Value: Sendable>(_ body: @Sendable (inout ResponseFile) -> Value) -> Value {
        let snapshot: ReplicaSnapshot = driver.snapshot
        let list: List = List(snapshot)
        return disk.withLock { disk in
            if list != disk.told { disk.file.follow(snapshot.view.targetSet, isCurrent: list.isCurrent) }
            disk.told = list
            disk.file.writeEndedHours()
            return body(&disk.file)
        }
    }
}
