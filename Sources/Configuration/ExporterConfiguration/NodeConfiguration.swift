public import ClusterHealth
public import Findings
public import Remarks

/// How one node runs: complete, checked, and never changed.
///
/// Made by `load` alone, so that whoever holds one need not check anything again.
public struct NodeConfiguration: Equatable, Sendable {
    public let web: Web
    public let cluster: Cluster
    /// The folder of the log; it, or a folder above it, exists and can be written.
    public let storagePath: String
    /// Where the commands that operate the cluster are listened to, at most 107 bytes.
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
    /// Where to record what the replica takes in; nil for nowhere.
    public let recordingPath: String?
    /// About empty values that leave a protection off, misspelt variables, and `missingFiles`.
    public let remarks: [Remark]
    /// Where the configuration file's relative paths have led, if nothing is there. These lines go with the errors about those files.
    public let missingFiles: [String]
    public var warnings: [String] { remarks.map(\.description) }
    /// The files that the options and the web configuration name, apart from the target lists and the configuration file.
    public let inputFiles: [String]
    /// The values given for each option, as text by its key; defaults are not among them.
    let given: [String: [String]]

    /// The socket of a node that is told only where its store is.
    public static func adminSocketPath(inStorage path: String) -> String {
        path.hasSuffix("/") ? path + "admin.sock" : path + "/admin.sock"
    }

    /// What is served to Prometheus and people.
    public struct Web: Equatable, Sendable {
        /// At least one, all different.
        public let listenAddresses: [HostAndPort]
        /// TLS, passwords and headers; nil for neither.
        public let file: WebFile?
        /// Where others reach the pages, without a slash at the end: given, or derived with the port of the first listen address.
        public let externalURL: String
        /// Whether `externalURL` was derived.
        public let isExternalURLDerived: Bool
        /// Whether `externalURL` only fell back to the host name, so that the host of the member's stored address is better. Never with
        /// TLS, because the certificate may lack that host.
        public let prefersStoredHost: Bool
        /// Begins with `/`, and no other page has it.
        public let telemetryPath: String
        /// Requests answered at once, 1 to 10,000.
        public let maximumRequests: Int
        /// Whether the configuration may be reloaded by a request.
        public let allowsReload: Bool
        /// Whether `/probe` is served.
        public let allowsProbe: Bool
        /// Of the public status page; nil when it is off.
        public let publicAddress: HostAndPort?
        public let publicLook: PublicLook

        /// `externalURL` once it is known where the first listen address is bound, for port 0.
        /// - Parameter boundPort: the port the system gave.
        public func externalURL(boundPort: Int) -> String {
            guard isExternalURLDerived, listenAddresses.first?.port == 0, externalURL.hasSuffix(":0") else { return externalURL }
            return externalURL.dropLast() + String(boundPort)
        }
    }

    /// Who belongs together and how they talk.
    public struct Cluster: Equatable, Sendable {
        /// 1 to 63 of `A-Z a-z 0-9 . _ -`.
        public let name: String
        /// This member's name, in the same form.
        public let member: String
        public let listenAddress: HostAndPort
        /// Where the other members dial this one. Its port is 0 only when it is derived from a listen address with port 0.
        public let advertiseAddress: HostAndPort
        /// Whether it is derived from the listen address or the host name, because no option gives it.
        public let isAddressGuessed: Bool
        /// Whether other members may connect. They need not when this node is a cluster of its own, and no address for them was given.
        public let listensForMembers: Bool
        /// The voters of a first start in the order given, this member among them; 1 to 7, names and addresses all different. Empty where
        /// the first start joins a running cluster.
        public let initialMembers: [InitialMember]
        /// The members that a first start asks to be added, without this node itself. At most 16, all different. When there are initial
        /// members too, they are asked only if the cluster was founded before.
        public let joinAddresses: [HostAndPort]
        /// Nil for plaintext.
        public let tls: TLSFiles?
        /// Whether plaintext is allowed beyond loopback.
        public let allowsPlaintext: Bool
    }

    /// A voter of a first start.
    public struct InitialMember: Equatable, Sendable {
        public let name: String
        public let address: HostAndPort
    }

    /// The files of mutual TLS; they could be read at the start, what is in them is checked by whoever uses them.
    public struct TLSFiles: Equatable, Sendable {
        public let certificatePath: String
        public let keyPath: String
        public let authorityPath: String
    }

    /// Consensus timing.
    public struct Raft: Equatable, Sendable {
        /// 10 ms to 10 s.
        public let heartbeatInterval: Duration
        /// At least three heartbeat intervals, at most 10 min.
        public let electionTimeout: Duration
        /// 100 to 1,000,000.
        public let snapshotEntries: Int
    }

    /// Health timing.
    public struct Health: Equatable, Sendable {
        /// 100 ms to 1 min.
        public let interval: Duration
        /// At least two election timeouts and one interval, at most an hour.
        public let downAfter: Duration
        /// Zero to an hour.
        public let upAfter: Duration
        /// Whether the machine's processors, memory and filesystem are reported.
        public let reportsResources: Bool
        public var limits: ResourceLimits = ResourceLimits()
    }

    /// The servers that are watched and need nothing installed.
    public struct Watch: Equatable, Sendable {
        /// Paths and patterns of the files that list them, all different. Empty when this node has no list.
        public let files: [String]
        /// Between two probes of a server, 200 ms to an hour.
        public let interval: Duration
        /// How long a built-in probe waits for a response; nil for the default.
        public var timeout: Duration?
        /// Whether `/metrics` has a series for each target's latency.
        public var exportsLatency = true
        public var thresholds: WarningThresholds = WarningThresholds()
        /// Whether a changed file is held back while it is no edit of the active list.
        public var protectsList: Bool = false
        /// For the built-in HTTP probe.
        public var followsRedirects: Bool = false
        /// Between two probes of a URL; nil when it is `interval`.
        public var urlInterval: Duration?
        /// Whether a successful probe may end its connection with a reset. If nil, the size of the connection table decides.
        public var resetsConnections: Bool?
    }

    /// Logging.
    public struct Log: Equatable, Sendable {
        public let level: Level
        public let format: Format

        /// The least important messages that are logged.
        public enum Level: String, CaseIterable, Sendable { case debug, info, warn, error }

        /// How lines are written.
        public enum Format: String, CaseIterable, Sendable { case logfmt, json }
    }
}
