/// The settings of one prober that decide how long its probes take. They may differ between probers, because each node has its own module
/// file and flags.
public struct ProberTiming: Equatable, Sendable {
    /// The prober's `--watch.interval` and `--watch.timeout`.
    public var interval: Duration
    public var timeout: Duration?
    /// The prober's `--watch.url-interval`.
    public var urlInterval: Duration?
    /// The modules in use that have a timeout, ascending by name.
    public var modules: [Module]

    public struct Module: Equatable, Sendable {
        public var name: String
        public var timeout: Duration

        public init(name: String, timeout: Duration) {
            self.name = name
            self.timeout = timeout
        }
    }

    public init(interval: Duration, timeout: Duration?, urlInterval: Duration? = nil, modules: [Module]) {
        self.urlInterval = urlInterval
        self.interval = interval
        self.timeout = timeout
        self.modules = modules
    }

    /// - Parameter timeout: returns the timeout of a target's module, according to this prober's module file.
    public init(_ defaults: TargetSetTiming, for targets: [Target], timeout: (Target) -> Duration?) {
        self.init(interval: defaults.interval, timeout: defaults.timeout, urlInterval: defaults.urlInterval, modules: [])
        for target in targets where !target.module.isEmpty && modules.position(of: target.module, by: \.name) == nil {
            guard let timeout = timeout(target) else { continue }
            modules.insert(
                Module(name: target.module, timeout: timeout), at: modules.firstIndex { $0.name > target.module } ?? modules.count)
        }
    }

    /// - Parameter defaults: the leader's own timing. This prober's intervals and timeout override it.
    func timing(of target: Target, defaults: TargetSetTiming) -> TargetTiming {
        let moduleTimeout = modules.position(of: target.module, by: \.name).map { modules[$0].timeout }
        return TargetTiming(
            of: target, moduleTimeout: moduleTimeout,
            defaults: defaults.with(interval: interval, urlInterval: urlInterval, timeout: timeout))
    }
}
