public import ClusterHealth
public import RegularExpressions
import WatchList

/// What decides which of a Prometheus server's targets are imported.
public struct ImportSettings: Sendable {
    /// The server's URL.
    public var server: String
    /// The jobs to import; nil for all jobs that probe.
    public var jobs: JobPattern?
    /// The only scrape pools that are fetched. Empty for all.
    public var pools: [String] = []
    public var relabelling: MetricRelabelling = MetricRelabelling()
    /// The names of the modules in the module file; nil if the node has no module file.
    public var modules: Set<String>?
    /// The cluster address and the web URL of each node.
    public var nodes: [(address: String, webURL: String)] = []
    /// The addresses of the targets that are imported already, by their names.
    public var knownAddresses: [String: String] = [:]
    /// The labels of the targets that are imported already, by the targets' names.
    public var knownLabels: [String: [Target.Label]] = [:]
    /// The jobs of the targets that are imported already.
    public var knownJobs: Set<String> = []
    /// The modules of the targets that are imported already. A built-in probe never replaces one of these, because it could be weaker.
    public var knownModules: Set<String> = []
    /// The further targets (see `OwnerIndex`) that are imported already, by the name of the first target with the same probe.
    private(set) var knownFurtherTargets: [String: [Target]] = [:]
    /// The `Target.ownerSuffix` and the job of the targets that are imported already, by their names.
    private(set) var knownOwners: [String: (suffix: String, job: String)] = [:]
    /// The names of the further targets that only other servers list.
    private var ofOtherServers: Set<String> = []
    private var maintained: MaintainedNames?

    public init(server: String) { self.server = server }

    /// Records the targets that are imported already, and the names that have a maintenance or a plan.
    public mutating func remember(_ view: ClusterHealthView) {
        for target in view.targetSet.targets where !target.source.isEmpty { remember(target) }
        ofOtherServers = Set(view.targetSet.targets(importedWithout: server).filter(\.isFurther).map(\.name))
        maintained = MaintainedNames(view)
    }

    /// Records a target that is imported already.
    public mutating func remember(_ target: Target) {
        knownAddresses[target.name] = target.address
        knownLabels[target.name] = target.labels
        knownJobs.insert(target.source)
        knownModules.insert(target.module)
        let suffix: String = target.ownerSuffix
        knownOwners[target.name] = (suffix, target.source)
        guard target.isFurther else { return }
        knownFurtherTargets[String(target.name.dropLast(suffix.count)), default: []].append(target)
    }

    /// Whether the probe with this plain name is imported already, for any owner.
    func isImported(_ name: String) -> Bool { knownAddresses[name] != nil || knownFurtherTargets[name] != nil }

    /// Chooses which of a probe's entries gets the plain name. The others get their `ownerSuffix` appended.
    ///
    /// The first entry gets it, unless one of the probe's names has a maintenance or a plan. Then each entry keeps the name that it has,
    /// because these follow names, and an entry that one poll lacks may be back in the next.
    ///
    /// - Parameter entries: sorted by rank.
    /// - Returns: an index of `entries`, or nil if the plain name stays unused.
    func holder(of name: String, among entries: [Target]) -> Int? {
        func isMaintained(_ suffix: String) -> Bool { maintained?.contains(name + suffix) == true }
        let suffixes: [String] = entries.map(\.ownerSuffix)
        var former: (suffix: String, job: String)? = knownOwners[name]
        // An entry's last name stays listed for some polls. If that name gets a maintenance meanwhile, the entry returns to it.
        if let suffix = former?.suffix, knownOwners[name + suffix] != nil, !suffix.isEmpty, isMaintained(suffix), !isMaintained("") {
            former = nil
        }
        // An entry without an owner is only imported if it is the first, and can have no other name.
        if suffixes[0] == former?.suffix || suffixes[0].isEmpty { return 0 }
        let known: [Target] = knownFurtherTargets[name] ?? []
        guard ([""] + suffixes + known.map(\.ownerSuffix)).contains(where: isMaintained) else { return 0 }
        if let index = suffixes.firstIndex(where: { $0 == former?.suffix }) { return index }
        // An unknown owner in the place of the former one is an edit of the labels.
        let unnamed: [Int] = entries.indices.filter { knownOwners[name + suffixes[$0]] == nil && !isMaintained(suffixes[$0]) }
        let team: String? = knownLabels[name]?.first { $0.name == "team" }?.value
        if former != nil, let index = unnamed.first(where: { entries[$0].label("team") == team }) { return index }
        // For each further target that a job has lost on this server, one of the job's new owners continues that target.
        let lost: [Target] = known.filter { !suffixes.contains($0.ownerSuffix) && !ofOtherServers.contains($0.name) }
        let gained: [Int] = unnamed + entries.indices.filter { ofOtherServers.contains(name + suffixes[$0]) }
        let others: [Int] = unnamed.filter { index in
            let job: String = entries[index].source
            return gained.count { entries[$0].source == job } > lost.count { $0.source == job }
        }
        return others.first { entries[$0].source == former?.job } ?? others.first
    }

    /// Whether Prometheus and all nodes run on one machine. Only then does a target's loopback address mean the same host to all of them.
    var sharesLoopback: Bool { Endpoint(server).isLoopback && (nodes.count <= 1 || nodes.allSatisfy { Endpoint($0.address).isLoopback }) }

    /// The endpoints at which Prometheus may scrape `/probe` on this cluster's nodes.
    var ownEndpoints: [Endpoint] {
        nodes.flatMap { node in
            let web = Endpoint(node.webURL)
            var byClusterHost = Endpoint(node.address)
            byClusterHost.port = web.port
            return [web.canonical, byClusterHost.canonical]
        }
    }
}

/// Chooses jobs by their whole name, as Prometheus's own patterns do.
public struct JobPattern: Sendable {
    private let expression: RegularExpression

    public init(_ pattern: String) throws(RegularExpression.SyntaxError) {
        // Compile the pattern alone first, so that `a)|(b` cannot escape the anchors.
        _ = try RegularExpression(pattern)
        expression = try RegularExpression("^(?:\(pattern))$")
    }

    func chooses(_ target: ActiveTarget) -> Bool {
        expression.matches(target.pool) || target.labels["job"].map { expression.matches($0) } == true
    }
}
