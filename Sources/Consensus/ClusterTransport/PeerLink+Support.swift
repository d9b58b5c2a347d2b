import Glibc
import Logging
import NIOCore
import NIOPosix
import NIOSSL
import NodeReplica
import RaftCore
import WireFormat

extension PeerLink {
    func metadata(_ more: Logger.Metadata = [:]) -> Logger.Metadata {
        var metadata = more
        metadata["peer"] = "\(endpoint.name ?? endpoint.address)"
        metadata["address"] = "\(endpoint.address)"
        return metadata
    }

    /// The share of the transport's statistics.
    func statistics(inboundOpen: Bool) -> TransportStatistics.Peer {
        var result = TransportStatistics.Peer(endpoint: knownEndpoint)
        result.endpoint.name = endpoint.name ?? openHello?.memberName
        result.outboundOpen = openHello != nil
        result.programVersion = openHello?.programVersion
        result.telemetryPath = telemetryPath
        result.problem = problem
        result.inboundOpen = inboundOpen
        result.roundTrip = roundTrip
        result.sentFrames = counters.sentFrames
        result.sentBytes = counters.sentBytes
        result.receivedFrames = counters.receivedFrames
        result.receivedBytes = counters.receivedBytes
        result.droppedFrames = counters.droppedFrames
        result.queuedFrames = queue.count
        result.queuedBytes = queue.bytes
        return result
    }
}

extension Frame {
    /// Whether the next frame of its kind makes it useless.
    var isExpendable: Bool {
        switch self {
        case .ping, .pong, .measurementRequest, .measurementReply: return true
        case .hello, .rejection, .joinRequest, .joinReply, .operatorRequest, .operatorReply: return false
        case .raft(let message, _):
            switch message.body {
            case .heartbeat, .heartbeatReply: return true
            case .preVoteRequest, .preVoteReply, .voteRequest, .voteReply, .append, .appendReply, .timeoutNow, .snapshotChunk,
                .snapshotReply:
                return false
            }
        }
    }
}

/// TCP_USER_TIMEOUT: how long sent bytes may stay unacknowledged, in milliseconds.
let unacknowledgedTimeout = NIOBSDSocket.Option(rawValue: TCP_USER_TIMEOUT)

let connectionRefusedErrno = ECONNREFUSED

/// The monotonic clock, in nanoseconds.
func monotonicNanoseconds() -> Int64 { Int64(clamping: NIODeadline.now().uptimeNanoseconds) }

/// Whether a dial found a machine where nobody listens. A name may have several addresses: those that this machine has no way to, such as
/// IPv6 ones where there is no IPv6, say nothing of the peer.
func isConnectionRefused(_ error: any Error) -> Bool {
    if let error = error as? IOError { return error.errnoCode == ECONNREFUSED }
    guard let error = error as? NIOConnectionError else { return false }
    let errors = error.connectionErrors.map(\.error).filter { !isWithoutWay($0) }
    return !errors.isEmpty && errors.allSatisfy(isConnectionRefused)
}

/// Whether a connection could not even be tried from this machine.
private func isWithoutWay(_ error: any Error) -> Bool {
    guard let error = error as? IOError else { return false }
    return [ENETUNREACH, EADDRNOTAVAIL, EAFNOSUPPORT, EINVAL].contains(error.errnoCode)
}

/// The system's own words for a failed call, without the call's name.
private func systemWords(_ error: IOError) -> String { unsafe strerror(error.errnoCode).map { unsafe String(cString: $0) } ?? "\(error)" }

/// Why an address cannot be listened on, in plain words.
func listenProblem(_ error: any Error) -> String {
    guard let error = error as? IOError else { return "\(error)" }
    switch error.errnoCode {
    case EADDRINUSE: return "the address is in use"
    case EACCES: return "permission denied"
    case EADDRNOTAVAIL: return "the address is not this machine's"
    default: return systemWords(error)
    }
}

/// Why a dial failed, in plain words.
func dialProblem(_ error: any Error) -> String {
    switch error {
    case ChannelError.connectTimeout: return "no response"
    case let error as IOError:
        switch error.errnoCode {
        case ECONNREFUSED: return "connection refused"
        case ETIMEDOUT: return "no response"
        case EHOSTUNREACH: return "its machine cannot be reached"
        case ENETUNREACH: return "its network cannot be reached"
        case ECONNRESET, EPIPE: return "connection lost"
        default: return systemWords(error)
        }
    case let error as NIOConnectionError:
        let errors = error.connectionErrors.map(\.error)
        return (errors.first { !isWithoutWay($0) } ?? errors.first).map(dialProblem) ?? "\(error)"
    default: return "\(error)"
    }
}

/// The refusal that a failed handshake amounts to; nil when the connection merely ended.
func tlsRefusal(_ error: any Error) -> Refusal? {
    switch error {
    case NIOSSLError.handshakeFailed(.sslError(let stack)) where !stack.contains(.eofDuringHandshake):
        return Refusal(cause: .certificate, text: tlsProblem("\(stack)"))
    case BoringSSLError.sslError(let stack):
        return Refusal(cause: .certificate, text: tlsProblem("\(stack)"))
    default: return nil
    }
}

/// The TLS library's reason for a failure, in plain words if it is a usual one.
///
/// - Parameter stack: the library's own description, with names such as `CERTIFICATE_VERIFY_FAILED`.
func tlsProblem(_ stack: String) -> String {
    let words = [
        ("CERTIFICATE_VERIFY_FAILED", "the other side's certificate has expired or does not come from this node's CA"),
        ("ALERT_UNKNOWN_CA", "the other side does not know the CA of this node's certificate"),
        ("ALERT_CERTIFICATE_EXPIRED", "the other side says that this node's certificate has expired"),
        ("ALERT_CERTIFICATE_REQUIRED", "the other side wants a certificate, and this node has shown none"),
        ("ALERT_BAD_CERTIFICATE", "the other side does not accept this node's certificate"),
        ("ALERT_CERTIFICATE_UNKNOWN", "the other side does not accept this node's certificate"),
        ("PEER_DID_NOT_RETURN_A_CERTIFICATE", "the other side has shown no certificate"),
        ("WRONG_VERSION_NUMBER", "the other side does not speak TLS"),
    ]
    return words.first { stack.contains($0.0) }?.1 ?? "TLS failed: \(stack)"
}
