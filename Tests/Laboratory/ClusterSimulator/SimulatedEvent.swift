import ClusterHealth
import NodeReplica
import RaftCore
import WireFormat

/// What can be due at an instant of virtual time. A process is meant by its machine's slot and its boot's number: what was meant for an
/// earlier process finds nobody.
enum SimulatedEvent {
    case deliver(Delivery)
    case timer(slot: Int, boot: UInt32)
    case written(slot: Int, boot: UInt32)
    case sample(slot: Int, boot: UInt32)
    case ping(slot: Int, boot: UInt32)
    case dial(from: Int, to: Int, attempt: UInt32)
    /// An end of a connection learns that it is gone.
    case closed(from: Int, to: Int, connection: UInt32, atDialer: Bool)
    /// A connection whose path is cut has gone without an acknowledgement for too long, if it still is.
    case unacknowledged(from: Int, to: Int, connection: UInt32)
    case start(slot: Int)
    case thaw(slot: Int, boot: UInt32)
    case stopWaited(slot: Int, boot: UInt32)
    case encoded(slot: Int, boot: UInt32, SnapshotRequest)
    case finished(slot: Int, boot: UInt32, Job)
    case fault(position: Int)
    case faultEnds(number: Int)
    case scrape
    /// By now a scrape has its answer, if the process has run all the while.
    case scrapeWaited(slot: Int, boot: UInt32, ticket: UInt64, askedAt: Int64)
    case phaseEnds(number: Int)
    /// An initial member loses its store before the cluster is founded.
    case founderWiped(slot: Int)
    /// A process on a copy of a machine's store dials the others, while the fault is on.
    case cloneDials(fault: Int, of: Int, boot: UInt64)
    /// A connection that no simulated machine stands behind ends.
    case strangeCloses(slot: Int, boot: UInt32, ConnectionID)
    /// The operator wants a change from a node that has just come to lead.
    case hastyChange(slot: Int, boot: UInt32)
    /// By now a command has its answer, if the process has run all the while.
    case commandWaited(slot: Int, boot: UInt32, ticket: UInt64, askedAt: Int64)
    case targets(TargetEvent)
}

/// One frame on its way from one process to another.
struct Delivery {
    var from: Int
    var sender: NodeID
    var to: Int
    var connection: UInt32
    var content: Content

    enum Content {
        case frame(Frame)
        /// The same as bytes.
        case bytes([UInt8])
        case ping(sentLocal: Int64, waitsToHeal: Bool)
        case pong(echoedLocal: Int64)
        /// A part of a frame that takes longer than a heartbeat.
        case progress(PartialFrame)

        /// About how many bytes it has on the wire.
        var size: Int {
            switch self {
            case .bytes(let bytes): return bytes.count
            case .frame(.raft(let message, let health)):
                if case .append(let append) = message.body { return append.entries.reduce(Content.small) { $0 + $1.size } }
                if case .snapshotChunk(let chunk) = message.body { return Content.small + chunk.bytes.count }
                return Content.small + (health?.history?.part?.bytes.count ?? 0) + (health?.targets?.exceptions.count ?? 0) * 10
            case .frame, .ping, .pong, .progress: return Content.small
            }
        }

        private static let small: Int = 64
    }
}
