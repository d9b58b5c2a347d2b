public import WireFormat

/// Why this node rejects a connection. It is the label `reason` of `quorum_transport_rejected_connections_total`.
public enum RejectionCause: String, Equatable, Sendable, CaseIterable {
    /// The peer sent bytes that are not a frame, or a frame that is not allowed at that point.
    case garbage
    /// A frame longer than allowed.
    case oversized
    case protocolVersion = "protocol_version"
    case clusterName = "cluster_name"
    case clusterID = "cluster_id"
    /// The peer is not the dialled member, uses this node's own name, has another member's store, or is an agent instead of a node.
    case memberName = "member_name"
    /// The name belongs to another incarnation: the member lost its store.
    case incarnation
    /// A non-member advertises the address of a member.
    case address
    /// The peer was a member, and has been removed.
    case removed
    /// The peer has no certificate from the cluster's CA, or one that names another cluster, role or member.
    case certificate
    /// The peer sent plaintext, but this node uses TLS.
    case plaintext
    /// The peer began a TLS handshake, but this node uses plaintext.
    case unexpectedTLS = "unexpected_tls"
    case tooManyConnections = "too_many_connections"
    /// The peer sent no valid hello before the timeout.
    case helloTimeout = "hello_timeout"
    /// The node reached itself.
    case selfConnection = "self_connection"

    /// The coarser reason that is sent to the other side.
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
    /// A one-line explanation for the logs of both sides.
    public let text: String
    /// The name of the member that was refused. Nil if the name is not a member's, because a guest may choose any name.
    public var member: String?

    public init(cause: RejectionCause, text: String, member: String? = nil) {
        self.cause = cause
        self.text = text
        self.member = member
    }

    /// The frame content that tells the other side of this refusal.
    public var rejection: Rejection { Rejection(reason: cause.wireReason, text: text) }

    public static let noHello = Refusal(cause: .garbage, text: "the first frame is no hello")

    /// A message for users that says why this node refuses the peer.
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
    /// A message for users that says why the peer refuses this node.
    public var words: String {
        switch reason {
        case .certificateMismatch: "this node's certificate is refused: \(text)"
        case .otherCluster: "belongs to another cluster, and says of this node: \(text)"
        case .protocolVersion, .unknownMember, .nameTaken, .malformed, .tooManyConnections, .stopping, .removed:
            "this node is refused: \(text)"
        }
    }
}
