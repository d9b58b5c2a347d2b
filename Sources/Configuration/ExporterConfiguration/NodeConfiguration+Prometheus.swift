extension NodeConfiguration {
    /// The Prometheus servers from which targets are imported.
    public struct Prometheus: Equatable, Sendable {
        /// The servers' URLs, without credentials or a final slash, all different. Empty when this node imports nothing.
        public let servers: [String]
        /// A regular expression for the jobs to import. It is validated where it is used, not here.
        public let jobs: String?
        /// The path of a file in Prometheus's HTTP client format.
        public let clientFile: String?
        /// The time between two polls of a server.
        public let interval: Duration
        /// The scrape pools to fetch, all different. Empty for all.
        public var pools: [String] = []

        static func read(_ reader: inout SettingsReader) -> Prometheus? {
            let servers: [String] = reader.servers(of: OptionTable.prometheus, without: ["/api/v1/targets", "/api/v1/query"])
            let jobs = reader.value(of: OptionTable.prometheusJob)
            let file = reader.value(of: OptionTable.prometheusConfigFile)
            let pools: [Located<String>] = reader.values(of: OptionTable.prometheusPool) ?? []
            for case let given? in [jobs, file, pools.first] where !reader.isGiven(OptionTable.prometheus) {
                reader.note(given.place, given.value, "has no effect", allowed: "only with --watch.prometheus")
            }
            guard let interval = reader.value(of: OptionTable.prometheusInterval) else { return nil }
            return Prometheus(
                servers: servers, jobs: jobs?.value, clientFile: file?.value, interval: interval.value,
                pools: Set(pools.map(\.value)).sorted())
        }
    }
}
