/// A server or service that the cluster probes, with its probe settings and labels. It needs no agent.
///
///     Target(name: "db1:5432", address: "db1:5432", probe: .tcp, labels: [Target.Label(name: "rack", value: "r7")])
///
/// A target is not a member of the Raft configuration: it holds no log and has no vote.
public struct Target: Equatable, Sendable {
    /// The value of the metric label `member`. It is unique within the list.
    public var name: String
    /// `host:port` for `.tcp`, a URL for `.http`, a host for `.icmp`.
    public var address: String
    public var probe: Probe
    /// The target's labels, sorted by name. Each name occurs once.
    public var labels: [Label]
    /// The name of the module that probes the target, or empty to use `probe`. With a module, `probe` is ignored, and `address` has the
    /// form that the module expects.
    public var module = ""
    /// If not empty, this name replaces the address's host in the `Host` header and in the TLS handshake.
    public var hostname = ""
    /// The target's own probe interval, or 0 for the prober's default.
    public var intervalMilliseconds: UInt32 = 0
    /// The target's own timeout, or 0 for the default of the module or the prober.
    public var timeoutMilliseconds: UInt32 = 0
    /// The Prometheus job that lists the target. Empty for a target from a file or from `watch apply`.
    public var source = ""

    /// The prefix of the built-in modules' names. Another node's module file may define a module with the same name as a built-in one, and
    /// the prefix keeps the two apart.
    public static let builtInPrefix = "builtin:"

    /// The kind of probe for a target that has no module.
    public enum Probe: UInt8, Equatable, Sendable, CaseIterable {
        /// Succeeds if a TCP connection is accepted.
        case tcp = 1
        /// By default, succeeds if an HTTP request gets a response with status 2xx, after it has followed redirects.
        case http = 2
        /// Succeeds if an ICMP echo request gets a reply.
        case icmp = 3

        /// The probe's name in lists and documents.
        public var label: String {
            switch self {
            case .tcp: "tcp"
            case .http: "http"
            case .icmp: "icmp"
            }
        }
    }

    /// A label that the list gives to a target, such as `rack`.
    public struct Label: Equatable, Sendable {
        public var name: String
        public var value: String

        /// Whether the label configures the target, as `quorum_title` does. Such a label is not used to group targets.
        public var isSetting: Bool { name.utf8.first == UInt8(ascii: "q") && name.hasPrefix("quorum_") }

        public init(name: String, value: String) {
            self.name = name
            self.value = value
        }
    }

    public init(name: String, address: String, probe: Probe = .tcp, labels: [Label] = []) {
        self.name = name
        self.address = address
        self.probe = probe
        self.labels = labels
    }

    /// The total size of the target's texts, in UTF-8 bytes.
    public var size: Int {
        let probing = module.utf8.count + hostname.utf8.count + source.utf8.count
        return labels.reduce(name.utf8.count + address.utf8.count + probing) { $0 + $1.name.utf8.count + $1.value.utf8.count }
    }

    /// Whether both targets are probed in the same way, so that the state of one also holds for the other.
    func hasSameProbe(as other: Target) -> Bool {
        address == other.address && probe == other.probe && module == other.module && hostname == other.hostname
    }

    /// Whether an edit from one target to the other keeps the row with its ID.
    func keepsRow(as other: Target) -> Bool { name == other.name && hasSameProbe(as: other) && variant == other.variant }

    /// Whether the target uses only the fields that `FeatureLevel.targets` knows.
    var isOfFirstLevel: Bool {
        module.isEmpty && hostname.isEmpty && source.isEmpty && intervalMilliseconds == 0 && timeoutMilliseconds == 0
    }
}

/// The ID of a target. Later targets have greater IDs, and no ID is reused.
public struct TargetID: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: UInt32

    public init(_ rawValue: UInt32) { self.rawValue = rawValue }

    public static func < (lhs: TargetID, rhs: TargetID) -> Bool { lhs.rawValue < rhs.rawValue }

    public var description: String { "target \(rawValue)" }
}

/// The reason why a probe failed.
public struct TargetProblem: Equatable, Sendable {
    public let kind: Kind
    /// The HTTP status for `.status`, otherwise 0.
    public let status: UInt16
    /// A more specific reason that the probe has given. Empty if `kind` is enough.
    public private(set) var reason = ""

    /// A kind of failure. The raw values are stored.
    public enum Kind: UInt8, Equatable, Sendable, CaseIterable {
        /// No response arrived before the timeout.
        case silent = 1
        /// The machine refused the connection.
        case refused = 2
        /// The connection closed before a response arrived.
        case closed = 3
        /// The network reports that there is no route to the machine.
        case unreachable = 4
        case nameNotFound = 5
        /// The name servers do not respond.
        case nameServer = 6
        /// An HTTP status that the probe does not accept.
        case status = 7
        /// The certificate is not valid for the address, or TLS failed otherwise.
        case certificate = 8
        /// The response is not valid HTTP, or the probe rejects it for the given `reason`.
        case malformed = 9
    }

    public init(_ kind: Kind) {
        self.kind = kind
        status = 0
    }

    /// Creates the failure for an HTTP status that the probe does not accept.
    public init(status: UInt16) {
        kind = .status
        self.status = status
    }

    /// Creates a failure for a response that the probe does not accept.
    ///
    /// - Parameter reason: a few fixed words, such as `body mismatch`. It becomes the value of a metric label, so it must not quote the
    ///   target's response.
    public init(reason: String) { self.init(.malformed, reason: reason) }

    /// Creates a failure with a specific reason. `kind` determines whether the target counts as having responded (`isResponse`).
    public init(_ kind: Kind, reason: String) {
        self.init(kind)
        self.reason = reason.printableASCII(limit: TargetProblem.maximumReasonBytes)
    }

    /// The limit at which `reason` is truncated.
    public static let maximumReasonBytes = 64

    public static let silent = TargetProblem(.silent)
    public static let refused = TargetProblem(.refused)
    /// The module cannot use the address, so nothing was sent.
    public static let invalidAddress = TargetProblem(.unreachable, reason: "invalid address")

    /// The value of the metric label `reason`.
    public var label: String {
        switch kind {
        case _ where !reason.isEmpty: reason
        case .silent: "silent"
        case .refused: "refused"
        case .closed: "closed"
        case .unreachable: "unreachable"
        case .nameNotFound: "name not found"
        case .nameServer: "name server silent"
        case .status: "status \(status)"
        case .certificate: "certificate"
        case .malformed: "no HTTP"
        }
    }

    /// Whether the target's machine has responded, which shows that the prober's network reaches it.
    public var isResponse: Bool {
        switch kind {
        case .refused, .closed, .status, .certificate, .malformed: true
        case .silent, .unreachable, .nameNotFound, .nameServer: false
        }
    }

    /// A copy of this problem that has the same `label`, but does not count as a response from the target's machine (`isResponse`).
    public var withoutResponse: TargetProblem { isResponse ? TargetProblem(.unreachable, reason: label) : self }

    /// The kind and the status as one number.
    public var code: UInt32 { UInt32(kind.rawValue) << 16 | UInt32(status) }

    /// Decodes a `code`. Returns nil if the code is invalid.
    public init?(code: UInt32, reason: String = "") {
        guard code >> 24 == 0, let kind = Kind(rawValue: UInt8(truncatingIfNeeded: code >> 16)) else { return nil }
        let status = UInt16(truncatingIfNeeded: code)
        guard kind == .status || status == 0 else { return nil }
        self.kind = kind
        self.status = status
        self.reason = reason.printableASCII(limit: TargetProblem.maximumReasonBytes)
    }
}

extension String {
    /// The first `limit` bytes of the string, with a question mark in place of each byte that is not printable ASCII.
    func printableASCII(limit: Int) -> String {
        let printable = UInt8(ascii: " ")...UInt8(ascii: "~")
        if utf8.count <= limit, utf8.allSatisfy({ printable.contains($0) }) { return self }
        return String(decoding: utf8.prefix(limit).map { printable.contains($0) ? $0 : UInt8(ascii: "?") }, as: UTF8.self)
    }
}
