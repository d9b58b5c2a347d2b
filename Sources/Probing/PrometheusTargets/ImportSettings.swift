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
    /// The jobs of the targets that are imported already, by the targets' names.
    private(set) var knownSources: [String: String] = [:]

    public init(server: String) { self.server = server }

    /// Records the targets that are imported already.
    public mutating func remember(_ view: ClusterHealthView) {
        for target in view.targetSet.targets where !target.source.isEmpty { remember(target) }
    }

    /// Records a target that is imported already.
    public mutating func remember(_ target: Target) {
        knownAddresses[target.name] = target.address
        knownLabels[target.name] = target.labels
        knownJobs.insert(target.source)
        knownModules.insert(target.module)
        knownSources[target.name] = target.source
        guard target.isFurther else { return }
        knownFurtherTargets[String(target.name.dropLast(target.ownerSuffix.count)), default: []].append(target)
    }

    /// The address of the probe with this plain name, if it is imported already for any owner.
    func address(named name: String) -> String? { knownAddresses[name] ?? knownFurtherTargets[name]?.first?.address }

    func isImported(_ name: String) -> Bool { address(named: name) != nil }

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
