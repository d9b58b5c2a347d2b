import EventLoops
import Glibc
import NodeReplica
import StatusDocuments
import SystemIO
import TLS

/// Why an address cannot be listened on, in plain words.
func listenProblem(_ error: SystemError) -> String {
    switch error.code {
    case EADDRINUSE: "the address is in use"
    case EACCES: "permission denied"
    case EADDRNOTAVAIL: "the address is not this machine's"
    default: error.description
    }
}

/// Why a dial or a connection failed, in plain words.
func connectionProblem(_ error: SystemError) -> String {
    switch error.code {
    case ECONNREFUSED: "connection refused"
    case ETIMEDOUT: "no response"
    case EHOSTUNREACH: "its machine cannot be reached"
    case ENETUNREACH: "its network cannot be reached"
    case ECONNRESET, EPIPE: "connection lost"
    default: error.description
    }
}

/// How `tlsProblem` begins if this node's clock may be behind.
let notYetValidProblem: String = "the other side's certificate is not valid yet"

/// Today's date in UTC. It has no time of day, because a problem is logged again whenever its text changes.
private var today: Substring { Timestamp(milliseconds: Int64(time(nil)) * 1_000).description.prefix { $0 != "T" } }

/// Why TLS failed, in plain words if the reason is a usual one.
func tlsProblem(_ error: TLSError) -> String {
    switch error.cause {
    case .untrustedCertificate: "the other side's certificate has expired or does not come from this node's CA"
    case .certificateNotYetValid: "\(notYetValidProblem) by this node's clock, which says \(today)"
    case .alert(.unknownCA): "the other side does not know the CA of this node's certificate"
    case .alert(.certificateExpired): "the other side says that this node's certificate has expired"
    case .alert(.certificateRequired): "the other side wants a certificate, and this node has shown none"
    case .alert(.badCertificate), .alert(.certificateUnknown): "the other side does not accept this node's certificate"
    case .missingCertificate: "the other side has shown no certificate"
    case .notTLS: "the other side does not speak TLS"
    default: "TLS failed: \(error.description)"
    }
}

extension String {
    /// The first sentence of a problem. A refusal continues with a paragraph of advice, which the log should have only once.
    var withoutAdvice: String { Words.firstSentence(of: self).phrase }
}

extension Refusal {
    /// The frame lengths that result when the bytes `HTTP` or `GET ` are read as a length prefix.
    private static let httpLengths: [Int] = [0x4854_5450, 0x4745_5420]

    init(_ failure: FrameDecoder.Failure) {
        switch failure {
        case .oversized(let length, _) where Refusal.httpLengths.contains(length):
            let text = "HTTP is spoken there: members connect to the port of --cluster.listen-address, not to the web port"
            self.init(cause: .oversized, text: text)
        case .oversized(let length, let limit): self.init(cause: .oversized, text: "a frame of \(length) bytes, allowed are \(limit)")
        case .tlsRecord: self.init(cause: .unexpectedTLS, text: "TLS is spoken where this node is configured for plaintext")
        case .truncated(let bytes): self.init(cause: .garbage, text: "the connection closed within a frame, after \(bytes) bytes of it")
        }
    }
}
