public import ClusterHealth
public import ProbeKinds
import ProbeOptions
public import ProbeRuntime

/// How this node probes one target with its current modules.
struct ProbePlan {
    let request: ProbeRequest
    let timing: TargetTiming
    let isLight: Bool
    let usesTCP: Bool

    init(_ target: Target, modules: inout TargetModules, defaults: TargetSetTiming, isScheduled: Bool) {
        switch modules.module(for: target) {
        case .success(let module):
            timing = TargetTiming(of: target, moduleTimeout: module.timeout, defaults: defaults)
            isLight = module.kind.isLight
            usesTCP = module.kind.usesTCP
            // When a built-in probe's connection times out, the detail names the label that raises the limit, unless the target has that
            // label. No flag is named after the connect timeout, so people would raise --watch.timeout in vain. An imported target gets no
            // such advice, because it cannot have the label.
            let lacksLabel: Bool = target.builtInModule != nil && target.timeoutMilliseconds == 0 && target.source.isEmpty
            request = ProbeRequest(
                address: target.address, hostname: target.hostname, timeout: timing.timeout, connectTimeout: timing.connectTimeout,
                connectAdvice: lacksLabel ? "the label __watch_timeout__ raises this limit" : nil,
                isBuiltIn: target.builtInModule != nil, isScheduled: isScheduled, secrets: module.secrets + target.keys.map(Secret.init)
            ) { module.kind.start($0) }
        case .failure(let unavailable):
            timing = TargetTiming(of: target, defaults: defaults)
            isLight = true
            usesTCP = false
            request = ProbeRequest(address: target.address, timeout: timing.timeout) { $0.giveUp(.module(unavailable.description)) }
        }
    }
}

extension OneOffProbes {
    /// Probes a target once, with its module and timeouts. A module that cannot be run gives `ProbeObstacle.module`.
    public func run(_ target: Target, modules: ModuleSet, defaults: TargetSetTiming = .standard) async -> ProbeResult {
        var checked: TargetModules = TargetModules(modules)
        let request: ProbeRequest = ProbePlan(target, modules: &checked, defaults: defaults, isScheduled: false).request
        let result: ProbeResult = await run(request)
        guard let problem = result.problem, request.avoidsCompression else { return result }
        // Probe again without compression, because the nodes' scheduled probes would do so before judging the target.
        let second: ProbeResult = await run(request)
        // If both probes fail, the second could hide a TLS error or an error response. So it counts only if the first
        // points to compression.
        let pointsToCompression: Bool = problem == .silent || ["compression", "status 406"].contains(problem.label)
        return second.isSuccess || pointsToCompression ? second : result
    }
}
