/// A server that is watched and needs nothing installed: how it is probed, and its labels.
///
///     Target(name: "db1:5432", address: "db1:5432", probe: .tcp, labels: [Target.Label(name: "rack", value: "r7")])
///
/// A target is no member of the Raft configuration: it holds no log and has no vote.
public struct Target: Equatable, Sendable {
    /// The metric label `member`. No other target of the list has it.
    public var name: String
    /// `host:port` for `.tcp`, a URL for `.http`, a host for `.icmp`.
    public var address: String
    public var probe: Probe
    /// Ascending by name, no name twice.
    public var labels: [Label]
    /// The module that probes it. Empty when `probe` does; otherwise `probe` has no meaning, and `address` is as the module expects it.
    public var module = ""
    /// Replaces the host in the `Host` header and in the TLS handshake, unless it is empty.
    public var hostname = ""
    /// 0 for the prober's default.
    public var intervalMilliseconds: UInt32 = 0
    /// 0 for the module's or the prober's default.
    public var timeoutMilliseconds: UInt32 = 0
    /// The Prometheus job that lists it. Empty for files and `watch apply`.
    public var source = ""

    /// Marks the modules that need no file, so that one never stands in for a module of the same name in another node's file.
    public static let builtInPrefix = "builtin:"

    /// The way in which a target is asked whether it is up.
    public enum Probe: UInt8, Equatable, Sendable, CaseIterable {
        /// A TCP connection that is accepted.
        case tcp = 1
        /// A request that is answered with status 2xx.
        case http = 2
        /// An echo request that is answered.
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

        /// Whether it configures the target, as `quorum_title` does, and so says nothing about what it has in common with others.
        public var isSetting: Bool { name.hasPrefix("quorum_") }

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

    /// UTF-8 bytes of all texts together.
    public var size: Int {
        let probing = module.utf8.count + hostname.utf8.count + source.utf8.count
        return labels.reduce(name.utf8.count + address.utf8.count + probing) { $0 + $1.name.utf8.count + $1.value.utf8.count }
    }

    /// Whether both are probed in the same way, so that the state of one holds for the other.
    func hasSameProbe(as other: Target) -> Bool {
        address == other.address && probe == other.probe && module == other.module && hostname == other.hostname
    }

    /// Whether it has only the fields of `FeatureLevel.watchedServers`.
    var isOfFirstLevel: Bool {
        module.isEmpty && hostname.isEmpty && source.isEmpty && intervalMilliseconds == 0 && timeoutMilliseconds == 0
    }
}

/// The number of a target. Later targets have greater numbers, and no number is used twice.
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
    /// A reason that a probe has named itself. Empty when `kind` says it all.
    public private(set) var reason = ""

    /// A kind of failure. The raw values are stored.
    public enum Kind: UInt8, Equatable, Sendable, CaseIterable {
        /// No answer in time.
        case silent = 1
        /// The machine answers that nothing listens there.
        case refused = 2
        /// The connection ended before there was an answer.
        case closed = 3
        /// The network reports that there is no way to the machine.
        case unreachable = 4
        case nameNotFound = 5
        /// The name servers do not answer.
        case nameServer = 6
        /// An HTTP status other than 2xx.
        case status = 7
        /// The certificate is not valid for the address, or TLS failed otherwise.
        case certificate = 8
        /// An answer that is no HTTP.
        case malformed = 9
    }

    public init(_ kind: Kind) {
        self.kind = kind
        status = 0
    }

    /// An HTTP status other than 2xx.
    public init(status: UInt16) {
        kind = .status
        self.status = status
    }

    /// The target has responded, and the probe does not accept the response.
    ///
    /// - Parameter reason: a few fixed words, such as `body mismatch`. It is a label value, so it has no text from the target.
    public init(reason: String) { self.init(.malformed, reason: reason) }

    /// A failure with a reason of its own. The kind says whether the target has responded.
    public init(_ kind: Kind, reason: String) {
        self.init(kind)
        self.reason = reason.printableASCII(limit: TargetProblem.maximumReasonBytes)
    }

    /// A longer reason is cut.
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

    /// Whether the target's machine has answered. Then the place that probed can see it.
    public var isAnswer: Bool {
        switch kind {
        case .refused, .closed, .status, .certificate, .malformed: true
        case .silent, .unreachable, .nameNotFound, .nameServer: false
        }
    }

    /// The same label, for a failure that did not come from the target's machine.
    public var withoutResponse: TargetProblem { isAnswer ? TargetProblem(.unreachable, reason: label) : self }

    /// The kind and the status as one number.
    public var code: UInt32 { UInt32(kind.rawValue) << 16 | UInt32(status) }

    /// The problem with a code; nil where there is none.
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
    /// The first bytes, with a question mark for each that is not printable ASCII.
    func printableASCII(limit: Int) -> String {
        let printable = UInt8(ascii: " ")...UInt8(ascii: "~")
        if utf8.count <= limit, utf8.allSatisfy({ printable.contains($0) }) { return self }
        return String(decoding: utf8.prefix(limit).map { printable.contains($0) ? $0 : UInt8(ascii: "?") }, as: UTF8.self)
    }
}
