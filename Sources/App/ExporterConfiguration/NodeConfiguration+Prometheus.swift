extension NodeConfiguration {
    /// The Prometheus servers from which targets are imported.
    public struct Prometheus: Equatable, Sendable {
        /// URLs without credentials or a final slash, all different. Empty when this node imports nothing.
        public let servers: [String]
        /// A regular expression, which its user checks.
        public let jobs: String?
        /// The path of a file in Prometheus's HTTP client format.
        public let clientFile: String?
        /// Between two polls of a server.
        public let interval: Duration

        static let maximumServers = 8
        static let maximumURLBytes = 256

        static func read(_ reader: inout SettingsReader) -> Prometheus? {
            var servers: [String] = []
            for server in reader.values(of: OptionTable.prometheus) ?? [] where !servers.contains(server.value) {
                guard servers.count < maximumServers, server.value.utf8.count <= maximumURLBytes else {
                    let allowed = "\(maximumServers) URLs of at most \(maximumURLBytes) bytes"
                    reader.note(server.place, server.value, "exceeds a limit", allowed: allowed)
                    break
                }
                servers.append(server.value)
            }
            let (jobs, file) = (reader.value(of: OptionTable.prometheusJob), reader.value(of: OptionTable.prometheusConfigFile))
            for case let given? in [jobs, file] where !reader.isGiven(OptionTable.prometheus) {
                reader.note(given.place, given.value, "has no effect", allowed: "only with --watch.prometheus")
            }
            guard let interval = reader.value(of: OptionTable.prometheusInterval) else { return nil }
            return Prometheus(servers: servers, jobs: jobs?.value, clientFile: file?.value, interval: interval.value)
        }
    }
}
