import Alerting
import ClusterHealth
import ProbeKinds
import ProbeRuntime
import StatusDocuments
import TargetProbes
import ViewDocuments

/// Adds to a target's document what only this node knows: the kind of the target's module, and why the target is down or unknown.
struct TargetExplainer: OwnResults {
    let modules: ActiveModules
    let watcher: TargetWatcher

    func latencies() -> (TargetID) -> Duration? { { [measurements = watcher.measurements] id in measurements?.recent(of: id).latency } }

    func causes() -> (TargetID) -> PresentCause? { watcher.presentCauses }

    func ignoredChecks(of target: Target) -> String? {
        var checked: TargetModules = TargetModules(modules.current)
        let causes: [String] = checked.ignoredChecks(of: target)
        return causes.isEmpty ? nil : Words.sentence(causes.joined(separator: "; "))
    }

    func text(of warnings: TargetWarnings, _ target: Target, id: TargetID, at now: WallTime) -> String {
        warnings.summaries(of: "this target", probes: watcher.ownProbes(id, target), at: now).map(Words.sentence).joined(separator: " ")
    }

    func explain(_ document: inout TargetDocument, _ target: Target, id: TargetID, isProbedHere: Bool) {
        let modules = modules.current
        document.probe = modules.prober(of: target)
        document.module = target.builtInModule ?? target.module
        guard document.isUp != true, isProbedHere else { return }
        if document.isUp == nil, case .failure(let reason) = modules.module(for: target) {
            document.detail = reason.description
            return
        }
        // Use this node's own probe result only if it agrees with the verdict, because the other probers may have outvoted this node.
        guard let result = watcher.measurements?.result(of: id), document.isUp == nil ? result.obstacle != nil : result.problem != nil
        else { return }
        document.detail = result.detail.isEmpty ? nil : result.detail
        document.phases = result.phases.map { PhaseDocument(name: $0.name, seconds: $0.duration / .seconds(1)) }
    }
}
