import Logging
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

    /// This link's part of the transport's statistics.
    func statistics(inboundOpen: Bool) -> TransportStatistics.Peer {
        var result = TransportStatistics.Peer(endpoint: knownEndpoint)
        result.endpoint.name = endpoint.name ?? openHello?.memberName
        result.outboundOpen = openHello != nil
        result.programVersion = openHello?.programVersion
        result.telemetryPath = telemetryPath
        result.problem = problem
        result.isNameTaken = isNameTaken
        result.hasOnlyIPv6 = hasOnlyIPv6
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
    /// Whether a full queue may drop this frame first. That suits frames that a later one supersedes, such as heartbeats, and frames that
    /// consensus does not need, such as measurements.
    var isExpendable: Bool {
        switch self {
        case .ping, .pong, .measurementRequest, .measurementReply, .timeline, .moves, .padding: return true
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
