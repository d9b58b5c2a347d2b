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
    package func verdict(on wanted: Target, in reading: ViewReading, at member: String) -> (id: TargetID, isUp: Bool, isProbedHere: Bool)? {
        let same: [TargetStatus] = targets(at: wanted.address, in: reading).filter {
            $0.target.isProbed(like: wanted) && ($0.isImported || !$0.target.hasChecks)
        }
        let own: [TargetStatus] = same.filter { reading.view.targetSet.isProbed(at: $0.position, by: member) }
        for status in own.isEmpty ? same : own where !status.isMissing {
            if let isUp = status.isUp { return (status.id, isUp, !own.isEmpty) }
        }
        return nil
    }

    /// Returns `wanted` with the checks of the matching imported target, so that the probe's result is the same with and without a verdict.
    package func addingImportedChecks(to wanted: Target, in reading: ViewReading) -> Target {
        let same: [Target] = targets(at: wanted.address, in: reading).map(\.target)
        guard !reading.view.targetSet.hasWaitingChecks,
            let imported = same.first(where: { $0.isProbed(like: wanted) && !$0.source.isEmpty })
        else { return wanted }
        var checked: Target = wanted
        checked.labels = imported.checkLabels
        checked.source = imported.source
        return checked
    }

    /// Whether the label `quorum_probers` keeps a node from sending this probe. If no target matches the probe exactly, all targets with
    /// its address decide.
    package func excludes(_ member: String, from wanted: Target, in reading: ViewReading) -> Bool {
        guard reading.view.targetSet.hasNamedProbers else { return false }
        let all: [TargetStatus] = targets(at: wanted.address, in: reading)
        let same: [TargetStatus] = all.filter { $0.target.isProbed(like: wanted) }
        return !all.isEmpty && !(same.isEmpty ? all : same).contains { reading.view.targetSet.isProbed(at: $0.position, by: member) }
    }

    private func targets(at address: String, in reading: ViewReading) -> [TargetStatus] {
        state.withLock { state in
            // This comparison is normally cheap, because an unchanged target array shares its storage with the cached array.
            if state.targets != reading.view.targetSet.targets {
                state.byAddress = Dictionary(grouping: reading.indices) { reading[$0].target.address }
            }
            state.targets = reading.view.targetSet.targets
            return (state.byAddress[address] ?? []).map { reading[$0] }
        }
    }
}

extension Target {
    fileprivate func isProbed(like other: Target) -> Bool {
        module == other.module && hostname == other.hostname && (!module.isEmpty || probe == other.probe)
    }
}
