public import ClusterHealth
import DocumentFiles
import ProbeOptions
import ProbeRuntime

/// Gives targets their modules with their checks applied. Targets with the same labels share the result, and so its compiled patterns.
///
///     var modules = TargetModules(set)
///     let kind = try modules.module(for: target).get().kind
public struct TargetModules {
    private let modules: ModuleSet
    /// The cached results by module and checks. The key is bytes, because `String` equates texts that are only canonically equivalent.
    private var known: [[UInt8]: Checked] = [:]

    private typealias Checked = (module: Result<ProbeModule, ModuleUnavailable>, ignored: [String], advice: [String])

    /// Bounds the cache, because one pass over targets with many different checks would otherwise keep them all in memory.
    private static let maximumKnown: Int = 256

    public init(_ modules: ModuleSet) { self.modules = modules }

    public mutating func module(for target: Target) -> Result<ProbeModule, ModuleUnavailable> { checked(target).module }

    /// One sentence for each of the target's checks that has no effect.
    public mutating func ignoredChecks(of target: Target) -> [String] { checked(target).ignored }

    /// One sentence for each of the target's checks that cannot work because of its module. Such a target is accepted all the same.
    public mutating func advice(about target: Target) -> [String] { checked(target).advice }

    private mutating func checked(_ target: Target) -> Checked {
        let plain: Result<ProbeModule, ModuleUnavailable> = modules.module(for: target)
        guard target.hasChecks, case .success(let module) = plain else { return (plain, [], []) }
        let labels: [Target.Label] = target.checkLabels
        let isImported: Bool = !target.source.isEmpty
        let words: [String] =
            [target.module, target.probe.label, target.hostname, "\(isImported)"] + labels.flatMap { [$0.name, $0.value] }
        // 0xFF is a safe separator, because it never occurs in UTF-8.
        let key: [UInt8] = Array(words.lazy.map(\.utf8).joined(separator: [0xFF]))
        let result: Checked = known[key] ?? Self.apply(checksOf: target, to: module)
        if known.count >= Self.maximumKnown { known.removeAll(keepingCapacity: true) }
        known[key] = result
        return result
    }

    private static func apply(checksOf target: Target, to module: ProbeModule) -> Checked {
        let labels: [Target.Label] = target.checkLabels
        let isImported: Bool = !target.source.isEmpty
        let kind: (any CheckedKind)? = module.kind as? any CheckedKind
        let usable: [Target.Label] = labels.filter { $0.check.map((kind?.usableChecks ?? []).contains) ?? false }
        let checks: TargetChecks = TargetChecks(usable)
        var unusable: [String] = labels.filter { !usable.contains($0) }.map {
            TargetChecks.error(ofStandIn: $0) ?? "the label \($0.name) has no effect on this \(module.prober) probe"
        }
        let applied: any ProbeKind = kind?.applying(checks) ?? module.kind
        var advice: [String] = []
        var conflicts: [String] = []
        if checks.request.method == "HEAD" {
            conflicts += emptyBodies(among: usable, because: "\(Target.Check.method.rawValue) is HEAD")
        } else if (applied as? HTTPProbe)?.receivesBody == false {
            advice = emptyBodies(among: usable, because: "the module \(target.module.quoted) uses the method HEAD")
        }
        if checks.request.body != nil, checks.request.method == nil, (module.kind as? HTTPProbe)?.usesGET ?? true {
            advice.append(
                "the label \(Target.Check.requestBody.rawValue) is sent with GET; did you mean to set \(Target.Check.method.rawValue)?")
        }
        conflicts += (module.kind as? HTTPProbe)?.conflicts(with: checks) ?? []
        let host: String? = checks.request.headers.first { $0.name.lowercased() == "host" }?.value.revealed
        if let host, !target.hostname.isEmpty, host != target.hostname {
            conflicts.append("the label \(Target.Check.headers.rawValue) sets a Host that differs from the target's hostname")
        }
        unusable += conflicts
        func refusal(_ reason: String) -> Checked { (.failure(ModuleUnavailable(isDefined: true, description: reason)), unusable, []) }
        if isImported, let error = labels.compactMap(TargetChecks.error(ofImporting:)).first { return refusal(error) }
        // A list with such a conflict is refused, but a later edit of the module can cause one. The probe would then check too little.
        if let conflict = conflicts.first { return refusal(conflict) }
        // A bad check makes only an imported target unusable. Files and `watch apply` refuse bad values, so any other target got its value
        // from an old store, in which it was an ordinary label.
        if isImported, let error = checks.errors.first { return refusal(error) }
        // An imported target may not turn off TLS verification for a module with credentials. Otherwise anybody who can add a target to
        // service discovery could collect those credentials.
        if isImported, checks.skipsVerification == true, module.maySendCredentials, kind?.verifiesCertificates == true {
            return refusal("an imported target cannot set \(Target.Check.skipsVerification.rawValue) for a module with credentials")
        }
        let changed: ProbeModule = ProbeModule(prober: module.prober, kind: applied, timeout: module.timeout, secrets: module.secrets)
        return (.success(changed), unusable + checks.errors.map { "a check is ignored, because " + $0 }, advice)
    }

    private static func emptyBodies(among labels: [Target.Label], because cause: String) -> [String] {
        labels.filter { [.body, .forbiddenBody, .json].contains($0.check) }.map {
            "the label \($0.name) sees an empty body, because \(cause)"
        }
    }
}
