import ClusterHarness
import ClusterHealth
import LogStorage
import RaftCore
import WireFormat

/// Gives the stores of a stopped cluster a snapshot with 90 days in which each target was down once a week.
enum AgedStores {
    static func write(to nodes: [HarnessNode], cluster: String) async throws {
        let opened = try nodes.map { try LogStore.open(path: $0.storagePath, cluster: cluster, member: $0.name, incarnation: NodeID(1)) }
        let states = opened.map(\.1.state)
        guard let longest = states.max(by: { $0.entries.last?.index ?? .zero < $1.entries.last?.index ?? .zero }) else { return }
        let write = StorageWrite(number: WriteNumber(1), snapshot: SnapshotWrite(snapshot: try snapshot(after: longest), log: .replace))
        for (store, _) in opened {
            _ = try await withCheckedThrowingContinuation { done in store.write([write]) { done.resume(with: $0) } }
            try store.close()
        }
    }

    private static func snapshot(after state: RecoveredState) throws -> Snapshot {
        var view = ClusterHealthView()
        var membershipIndex = LogIndex.zero
        for entry in state.entries {
            switch entry.content {
            case .noop: break
            case .command(let bytes): _ = view.apply(try HealthRoundCoding.decode(bytes))
            case .membership(let membership):
                view.apply(membership)
                membershipIndex = entry.index
            }
        }
        guard let last = state.entries.last, let membership = view.membership, let time = view.clusterTime, let wall = view.wallTime else {
            throw HarnessError("the log does not reach back to the bootstrap")
        }
        age(&view, from: time, until: wall)
        return Snapshot(
            position: LogPosition(index: last.index.next, term: last.term), membership: membership, membershipIndex: membershipIndex,
            bytes: SnapshotCoding.encode(view))
    }

    /// Each target has its hour of the week, in which it is down for five minutes.
    private static func age(_ view: inout ClusterHealthView, from start: ClusterTime, until end: WallTime) {
        let length = UptimeWindow.quarter.milliseconds
        func apply(at offset: Int64, _ verdicts: [TargetVerdict]) {
            var round = HealthRound(
                clusterTime: ClusterTime(milliseconds: start.milliseconds + UInt64(offset)),
                wallTime: WallTime(milliseconds: end.milliseconds - length + offset), ruleVersion: 0, settings: VerdictSettings())
            round.targetSet = TargetSetRound(fit: 7, verdicts: verdicts)
            round.outages = OutageRound(holds: PageHolds())
            round.uptime = offset == 0 ? UptimeHistory() : nil
            _ = view.apply(round)
        }
        let byHour = Dictionary(grouping: view.targetSet.rows.map(\.id)) { Int($0.rawValue % 168) }
        for (hour, offset) in stride(from: 0, to: length, by: 3_600_000).enumerated() {
            let targets = byHour[hour % 168] ?? []
            apply(at: offset, targets.map { TargetVerdict(target: $0, problem: .refused, probers: 7) })
            apply(at: offset + 30_000, [])
            apply(at: offset + 300_000, targets.map { TargetVerdict(target: $0, problem: nil, probers: 7) })
        }
        apply(at: length, [])
    }
}
