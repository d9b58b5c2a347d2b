package import ClusterHealth
import Synchronization

/// Finds a target's verdict by address, module and hostname, because a `/probe` request does not have the target's name.
package final class VerdictIndex: Sendable {
    private let state = Mutex<(targets: [Target], byAddress: [String: [Int]])>(([], [:]))

    package init() {}

    /// Finds the verdict for a `/probe` request. Returns nil if no matching target has a current verdict.
    ///
    /// Several sites may use the same private address. So if this node probes any of the matching targets, the others are ignored.
    ///
    /// Check labels such as `quorum_status` change what a module tests, so a target with such labels normally does not match. An imported
    /// target does match, because its labels come from the same Prometheus job that sends the request.
    package func verdict(on wanted: Target, in targetSet: TargetSet, at member: String) -> (id: TargetID, isUp: Bool, isProbedHere: Bool)? {
        guard !targetSet.isBlind else { return nil }
        let same: [Int] = positions(of: wanted.address, in: targetSet).filter {
            targetSet.targets[$0].isProbed(like: wanted) && (targetSet.rows[$0].isImported || !targetSet.targets[$0].hasChecks)
        }
        let own: [Int] = same.filter { targetSet.isProbed(at: $0, by: member) }
        for row in (own.isEmpty ? same : own).map({ targetSet.rows[$0] }) where !row.hasNoData && !row.isMissing {
            if let isUp = row.isUp { return (row.id, isUp, !own.isEmpty) }
        }
        return nil
    }

    /// Returns `wanted` with the checks of the matching imported target, so that the probe's result is the same with and without a verdict.
    package func addingImportedChecks(to wanted: Target, in targetSet: TargetSet) -> Target {
        let same: [Target] = positions(of: wanted.address, in: targetSet).map { targetSet.targets[$0] }
        guard !targetSet.hasWaitingChecks, let imported = same.first(where: { $0.isProbed(like: wanted) && !$0.source.isEmpty }) else {
            return wanted
        }
        var checked: Target = wanted
        checked.labels = imported.checkLabels
        checked.source = imported.source
        return checked
    }

    /// Whether the label `quorum_probers` keeps a node from sending this probe. If no target matches the probe exactly, all targets with
    /// its address decide.
    package func excludes(_ member: String, from wanted: Target, in targetSet: TargetSet) -> Bool {
        guard targetSet.hasNamedProbers else { return false }
        let all: [Int] = positions(of: wanted.address, in: targetSet)
        let same: [Int] = all.filter { targetSet.targets[$0].isProbed(like: wanted) }
        return !all.isEmpty && !(same.isEmpty ? all : same).contains { targetSet.isProbed(at: $0, by: member) }
    }

    private func positions(of address: String, in targetSet: TargetSet) -> [Int] {
        state.withLock { state in
            // This comparison is normally cheap, because an unchanged target array shares its storage with the cached array.
            if state.targets != targetSet.targets {
                state.byAddress = Dictionary(grouping: targetSet.targets.indices) { targetSet.targets[$0].address }
            }
            state.targets = targetSet.targets
            return state.byAddress[address] ?? []
        }
    }
}

extension Target {
    fileprivate func isProbed(like other: Target) -> Bool {
        module == other.module && hostname == other.hostname && (!module.isEmpty || probe == other.probe)
    }
}
