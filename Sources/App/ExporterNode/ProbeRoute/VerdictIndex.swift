import ClusterHealth
import Synchronization

/// Finds a target's verdict by what is probed and how, because `/probe` is not given the target's name.
final class VerdictIndex: Sendable {
    private let state = Mutex<(targets: [Target], positions: [Key: [Int]])>(([], [:]))

    private struct Key: Hashable {
        let address: String
        let module: String
        let hostname: String
        let probe: Target.Probe?

        init(_ target: Target) {
            (address, module, hostname) = (target.address, target.module, target.hostname)
            probe = target.module.isEmpty ? target.probe : nil
        }
    }

    /// - Returns: nil when no such target has a verdict that is kept current.
    func verdict(on wanted: Target, in roster: Roster) -> (id: TargetID, isUp: Bool)? {
        guard !roster.isBlind else { return nil }
        let positions = state.withLock { state in
            // Arrays that share their storage compare in constant time.
            if state.targets != roster.targets {
                state.positions = Dictionary(grouping: roster.targets.indices) { Key(roster.targets[$0]) }
            }
            state.targets = roster.targets
            return state.positions[Key(wanted)] ?? []
        }
        for row in positions.map({ roster.rows[$0] }) where !row.hasNoData && !row.isMissing {
            if let isUp = row.isUp { return (row.id, isUp) }
        }
        return nil
    }
}
