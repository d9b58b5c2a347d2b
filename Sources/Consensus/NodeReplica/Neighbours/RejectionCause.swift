public import WireFormat

/// Why a connection is cut off by this side; the label `reason` of `quorum_transport_rejected_connections_total`.
public enum RejectionCause: String, Equatable, Sendable, CaseIterable {
    /// Bytes that are no frame, or a frame out of place.
    case garbage
    /// A frame longer than allowed.
    case oversized
    case protocolVersion = "protocol_version"
    case clusterName = "cluster_name"
    case clusterID = "cluster_id"
    /// Another member than the one expected there, a name of this very node, or a role that does not take part.
    case memberName = "member_name"
    /// The name belongs to another incarnation: the member lost its store.
    case incarnation
    /// A node that is no member would be dialled where a member is.
    case address
    /// It belonged to the cluster, and is no member now.
    case removed
    /// No certificate of the authority, or one that names another cluster, role or member.
    case certificate
    /// Plaintext where TLS is spoken.
    case plaintext
    /// TLS where plaintext is spoken.
    case unexpectedTLS = "unexpected_tls"
    case tooManyConnections = "too_many_connections"
    /// No valid hello in time.
    case helloTimeout = "hello_timeout"
    /// The node reached itself.
    case selfConnection = "self_connection"

    /// The reason as the other side is told.
    fileprivate var wireReason: Rejection.Reason {
        switch self {
        case .garbage, .oversized, .plaintext, .unexpectedTLS, .helloTimeout: return .malformed
        case .protocolVersion: return .protocolVersion
        case .clusterName, .clusterID: return .otherCluster
        case .memberName, .address, .selfConnection: return .unknownMember
        case .incarnation: return .nameTaken
        case .removed: return .removed
        case .certificate: return .certificateMismatch
        case .tooManyConnections: return .tooManyConnections
        }
    }
}

/// The reason to end a connection.
public struct Refusal: Error, Equatable, Sendable {
    public let cause: RejectionCause
    /// One line for people.
    public let text: String
    /// The member that the refusal is about. Nil when no member has the name, because a guest may use any.
    public var member: String?

    public init(cause: RejectionCause, text: String, member: String? = nil) {
        self.cause = cause
        self.text = text
        self.member = member
    }

    /// The refusal as the other side is told.
    public var rejection: Rejection { Rejection(reason: cause.wireReason, text: text) }

    public static let noHello = Refusal(cause: .garbage, text: "the first frame is no hello")

    /// Why this node does not talk to the other one, for people.
    public var words: String {
        switch cause {
        case .certificate: "certificate refused: \(text)"
        case .clusterName, .clusterID: "belongs to another cluster: \(text)"
        case .garbage, .oversized, .protocolVersion, .memberName, .incarnation, .address, .removed, .plaintext, .unexpectedTLS,
            .tooManyConnections, .helloTimeout, .selfConnection:
            text
        }
    }
}

extension Rejection {
    /// Why the other node does not talk to this one, for people.
    public var words: String {
        switch reason {
        case .certificateMismatch: "this node's certificate is refused: \(text)"
        case .otherCluster: "belongs to another cluster, and says of this node: \(text)"
        case .protocolVersion, .unknownMember, .nameTaken, .malformed, .tooManyConnections, .stopping, .removed:
            "this node is refused: \(text)"
        }
    }
}
