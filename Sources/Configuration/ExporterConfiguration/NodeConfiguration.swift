public import Addresses
public import ClusterHealth
public import Diagnostics
public import Findings

/// One node's complete configuration, validated and immutable.
///
/// Only the loading functions create a configuration, so its users need not validate it again.
public struct NodeConfiguration: Equatable, Sendable {
    public let web: Web
    public let cluster: Cluster
    /// The directory of the store. The directory or one of its ancestors exists and is writable.
    public let storagePath: String
    /// The path of the socket that accepts operator commands, at most 107 bytes.
    public let adminSocketPath: String
    public let raft: Raft
    public let health: Health
    public let watch: Watch
    public let prometheus: Prometheus
    public let alerts: Alerts
    public let setup: Setup
    /// The path of the file with probe modules; nil when only the built-in probes are used.
    public let moduleFile: String?
    /// The path of the file with recurring maintenance windows.
    public let maintenanceFile: String?
    public let events: Events
    public let log: Log
    /// The file in which `--debug.record` records the replica's inputs; nil if recording is off.
    public let recordingPath: String?
    /// The warnings about the configuration. They include misspelt variables, `missingFiles`, and security options with empty values.
    public let remarks: [Remark]
    /// Hints about relative paths in the configuration file that name no existing file. They are shown with the errors about those files.
    public let missingFiles: [String]
    public var warnings: [String] { remarks.map(\.description) }
    /// The files that the options and the web configuration name, apart from the target lists and the configuration file.
    public let inputFiles: [String]
    /// The values given for each option, as text by its key; defaults are not among them.
    let given: [String: [String]]

    /// The default path of the admin socket for a storage path.
    public static func adminSocketPath(inStorage path: String) -> String {
        path.hasSuffix("/") ? path + "admin.sock" : path + "/admin.sock"
    }

    /// The settings of the web port and the public status page.
    public struct Web: Equatable, Sendable {
        /// The addresses of the web port. There is at least one, and all are different.
        public let listenAddresses: [HostAndPort]
        /// The TLS settings, passwords and headers from `--web.config.file`; nil without that option.
        public let file: WebFile?
        /// The URL at which others reach this node's pages, without a trailing slash. If no option gives it, it is derived with the port of
        /// the first listen address.
        public let externalURL: String
        /// Whether `externalURL` was derived.
        public let isExternalURLDerived: Bool
        /// Whether the host in `externalURL` is only a fallback to the machine's host name, and should be replaced by the host of this
        /// member's stored cluster address. Always false with TLS, because the certificate may not be valid for that host.
        public let prefersStoredHost: Bool
        /// The path of the metrics. It begins with `/` and differs from the paths of all other pages.
        public let telemetryPath: String
        /// The maximum number of requests in flight, 1 to 10,000.
        public let maximumRequests: Int
        /// Whether the configuration may be reloaded by a request.
        public let allowsReload: Bool
        /// Whether `/probe` is served.
        public let allowsProbe: Bool
        /// The listen address of the public status page; nil when it is off.
        public let publicAddress: HostAndPort?
        public let publicLook: PublicLook

        /// Returns `externalURL`, with the bound port filled in if the URL was derived from a listen address with port 0.
        /// - Parameter boundPort: the port the system gave.
        public func externalURL(boundPort: Int) -> String {
            guard isExternalURLDerived, listenAddresses.first?.port == 0, externalURL.hasSuffix(":0") else { return externalURL }
            return externalURL.dropLast() + String(boundPort)
        }
    }

    /// The settings for the cluster's membership and the connections between members.
    public struct Cluster: Equatable, Sendable {
        /// The cluster's name: 1 to 63 of the characters `A-Z a-z 0-9 . _ -`.
        public let name: String
        /// This member's name, with the same syntax as the cluster's name.
        public let member: String
        public let listenAddress: HostAndPort
        /// Where the other members dial this one. Its port is 0 only when it is derived from a listen address with port 0.
        public let advertiseAddress: HostAndPort
        /// Whether `advertiseAddress` is derived from the listen address or the host name, because no option gives it.
        public let isAddressGuessed: Bool
        /// Whether the node accepts connections from other members. False for a single node without `--cluster.listen-address`,
        /// `--cluster.initial-members` or `--cluster.join`.
        public let listensForMembers: Bool
        /// The 1 to 7 voters that bootstrap the cluster, including this member, in the order given. Names and addresses are unique. Empty
        /// if the node joins a running cluster instead.
        public let initialMembers: [InitialMember]
        /// The members that this node asks to add it on its first start: at most 16 unique addresses, without its own. If `initialMembers`
        /// is set too, the node asks only if the cluster has already been bootstrapped.
        public let joinAddresses: [HostAndPort]
        /// The TLS files for connections between members; nil for plaintext.
        public let tls: TLSFiles?
        /// Whether plaintext is allowed beyond loopback.
        public let allowsPlaintext: Bool
    }

    /// A voter that takes part in the bootstrap.
    public struct InitialMember: Equatable, Sendable {
        public let name: String
        public let address: HostAndPort
    }

    /// The files for mutual TLS. They were readable at startup, but their content is validated only where it is used.
    public struct TLSFiles: Equatable, Sendable {
        public let certificatePath: String
        public let keyPath: String
        public let caPath: String
    }

    /// Consensus timing.
    public struct Raft: Equatable, Sendable {
        /// The time between the leader's heartbeats, 10 ms to 10 s.
        public let heartbeatInterval: Duration
        /// The time without a heartbeat before an election: at least three heartbeat intervals, at most 10 min.
        public let electionTimeout: Duration
        /// The number of log entries between snapshots, 100 to 1,000,000.
        public let snapshotEntries: Int
    }

    /// Health timing.
    public struct Health: Equatable, Sendable {
        /// The time between updates of the view, 100 ms to 1 min.
        public let interval: Duration
        /// The time without a response after which a member is down: at least two election timeouts and one interval, at most an hour.
        public let downAfter: Duration
        /// How long a member that was down must respond before it is up again, from zero to an hour.
        public let upAfter: Duration
        /// Whether the machine's CPU, memory and filesystem are reported.
        public let reportsResources: Bool
        public var limits: ResourceLimits = ResourceLimits()
    }

    /// The settings for probing targets.
    public struct Watch: Equatable, Sendable {
        /// Paths and patterns of the files that list the targets, all different. Empty when this node has no list.
        public let files: [String]
        /// The time between two probes of a target, 200 ms to an hour.
        public let interval: Duration
        /// How long a built-in probe waits for a response; nil for the default.
        public var timeout: Duration?
        /// Whether `/metrics` has a series for each target's latency.
        public var exportsLatency = true
        /// Whether `/metrics` has each target's counts of results, its phases and its HTTP status.
        public var exportsDetails: Bool = false
        public var thresholds: WarningThresholds = WarningThresholds()
        /// Whether `FileMemory` decides what an edit of the target files does (`--watch.protect`).
        public var protectsList: Bool = true
        /// Whether the built-in HTTP probe follows redirects.
        public var followsRedirects: Bool = true
        /// The time between two probes of a target that is a URL; nil to use `interval`.
        public var urlInterval: Duration?
        /// Whether a successful probe may end its connection with a reset. If nil, the size of the connection table decides.
        public var resetsConnections: Bool?
    }

    public struct Log: Equatable, Sendable {
        public let level: Level
        public let format: Format

        /// The minimum severity that a message needs to be logged.
        public enum Level: String, CaseIterable, Sendable { case debug, info, warn, error }

        /// How lines are written.
        public enum Format: String, CaseIterable, Sendable { case logfmt, json }
    }
}
