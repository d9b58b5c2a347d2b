import ClusterHealth
import RaftCore

/// Encodes and decodes frames. The transport adds the length prefix.
public enum FrameCoding {
    /// Encodes a frame deterministically, so equal frames give equal bytes.
    public static func encode(_ frame: Frame) -> [UInt8] {
        var wire = WireFrame()
        switch frame {
        case .hello(let hello): wire.hello = wireHello(hello)
        case .rejection(let rejection):
            wire.rejection.reason = wireCase(rejection.reason)
            wire.rejection.text = rejection.text
        case .ping(let ping):
            wire.ping.sequence = ping.sequence
            wire.ping.sentNanoseconds = ping.sentNanoseconds
            wire.ping.waitsToHeal = ping.waitsToHeal
        case .pong(let pong):
            wire.pong.sequence = pong.sequence
            wire.pong.echoedNanoseconds = pong.echoedNanoseconds
        case .raft(let message, let health):
            wire.raft = wireMessage(message)
            if let health { wire.raft.health = wireAttachment(health) }
        case .joinRequest(let request): wire.joinRequest = wireJoinRequest(request)
        case .joinReply(let reply): wire.joinReply = wireJoinReply(reply)
        case .operatorRequest(let request): wire.operatorRequest = wireOperatorRequest(request)
        case .operatorReply(let reply): wire.operatorReply = wireOperatorReply(reply)
        case .measurementRequest(let sequence, let target):
            wire.measurementRequest.sequence = sequence
            wire.measurementRequest.target = target.rawValue
        case .measurementReply(let sequence, let measurement): wire.measurementReply = wireMeasurement(measurement, sequence: sequence)
        case .timeline(let part):
            wire.timeline.sequence = part.sequence
            wire.timeline.reply = part.isReply
            wire.timeline.content = part.content
            wire.timeline.topic = part.topic
        case .moves(let moves): wire.moves.moves = moves.map(wireMove)
        case .padding(let count): wire.padding = [UInt8](repeating: 0, count: count)
        }
        return serialized(wire)
    }

    /// Decodes and validates a frame from another node.
    ///
    /// - Parameter bytes: one whole frame, at most `WireLimits.frameBytes`.
    /// - Throws: `WireFormatError`, naming the field; `unknownKind` for a frame that a later version may have added, which may be skipped.
    public static func decode(_ bytes: [UInt8]) throws(WireFormatError) -> Frame {
        let wire: WireFrame = try parsed(bytes, as: "frame", limit: WireLimits.frameBytes)
        switch wire.body {
        case .hello(let hello): return .hello(try readHello(hello))
        case .rejection(let rejection):
            let text = try checkedText(rejection.text, "rejection.text", limit: WireLimits.textBytes)
            return .rejection(Rejection(reason: try checkedCase(rejection.reason, "rejection.reason"), text: text))
        case .ping(let ping):
            return .ping(Ping(sequence: ping.sequence, sentNanoseconds: ping.sentNanoseconds, waitsToHeal: ping.waitsToHeal))
        case .pong(let pong): return .pong(Pong(sequence: pong.sequence, echoedNanoseconds: pong.echoedNanoseconds))
        case .raft(let message):
            return .raft(try readMessage(message), message.hasHealth ? try readAttachment(message.health, "raft.health") : nil)
        case .joinRequest(let request): return .joinRequest(try readJoinRequest(request))
        case .joinReply(let reply): return .joinReply(try readJoinReply(reply))
        case .operatorRequest(let request): return .operatorRequest(try readOperatorRequest(request))
        case .operatorReply(let reply): return .operatorReply(try readOperatorReply(reply))
        case .measurementRequest(let request): return .measurementRequest(sequence: request.sequence, TargetID(request.target))
        case .measurementReply(let reply): return .measurementReply(sequence: reply.sequence, try readMeasurement(reply))
        case .timeline(let part):
            try checkedCount(part.content.count, "timeline.content", limit: TimelineFrame.maximumBytes)
            return .timeline(TimelineFrame(sequence: part.sequence, isReply: part.reply, content: part.content, topic: part.topic))
        case .moves(let list):
            try checkedCount(list.moves.count, "moves.moves", limit: WireLimits.nodes)
            return .moves(try list.moves.map(readMove))
        case .padding(let zeros): return .padding(zeros.count)
        case nil: throw .unknownKind(what: "frame")
        }
    }

    /// Whether the bytes are an operator's request. Only the first tag is read, so nothing is decoded.
    public static func isOperatorRequest(_ bytes: [UInt8]) -> Bool { bytes.first == operatorRequestTag }

    private static let operatorRequestTag: UInt8 = 8 << 3 | 2

    private static func wireMove(_ move: Move) -> WireMoves.Move {
        var wire: WireMoves.Move = WireMoves.Move()
        wire.member = move.member.rawValue
        wire.address = move.address
        return wire
    }

    private static func readMove(_ wire: WireMoves.Move) throws(WireFormatError) -> Move {
        Move(member: NodeID(wire.member), address: try checkedName(wire.address, "moves.address", limit: WireLimits.addressBytes))
    }

    private static func wireHello(_ hello: Hello) -> WireHello {
        var wire = WireHello()
        wire.protocolVersion = hello.protocolVersion
        wire.clusterName = hello.clusterName
        if let clusterID = hello.clusterID { wire.clusterID = wireClusterID(clusterID) }
        wire.memberName = hello.memberName
        wire.incarnation = hello.incarnation.rawValue
        wire.boot = hello.boot.rawValue
        wire.programVersion = hello.programVersion
        wire.listenAddress = hello.listenAddress
        wire.addressGuessed = hello.isAddressGuessed
        wire.webURL = hello.webURL
        wire.telemetryPath = hello.telemetryPath
        wire.kind = wireCase(hello.kind)
        wire.bootstrapped = hello.bootstrapped
        wire.asksToJoin = hello.asksToJoin
        wire.floors = wireFloors(hello.floors)
        wire.voters = hello.voters.map(\.rawValue)
        wire.featureLevel = hello.featureLevel
        wire.waitsToHeal = hello.waitsToHeal
        return wire
    }

    private static func readHello(_ wire: WireHello) throws(WireFormatError) -> Hello {
        guard wire.protocolVersion > 0 else { throw .missing(field: "hello.protocol_version") }
        var hello = Hello(
            protocolVersion: wire.protocolVersion,
            clusterName: try checkedName(wire.clusterName, "hello.cluster_name"),
            clusterID: wire.hasClusterID ? readClusterID(wire.clusterID) : nil,
            memberName: try checkedName(wire.memberName, "hello.member_name"),
            incarnation: NodeID(wire.incarnation),
            boot: BootID(wire.boot),
            programVersion: try checkedText(wire.programVersion, "hello.program_version", limit: WireLimits.nameBytes),
            listenAddress: try checkedText(wire.listenAddress, "hello.listen_address", limit: WireLimits.addressBytes),
            webURL: try checkedText(wire.webURL, "hello.web_url", limit: WireLimits.textBytes),
            kind: try checkedCase(wire.kind, "hello.kind"),
            bootstrapped: wire.bootstrapped, asksToJoin: wire.asksToJoin)
        hello.telemetryPath = try checkedText(wire.telemetryPath, "hello.telemetry_path", limit: WireLimits.textBytes)
        hello.floors = try readFloors(wire.floors, "hello.floors")
        try checkedCount(wire.voters.count, "hello.voters", limit: WireLimits.nodes)
        hello.voters = wire.voters.map { NodeID($0) }
        hello.featureLevel = wire.featureLevel
        hello.isAddressGuessed = wire.addressGuessed
        hello.waitsToHeal = wire.waitsToHeal
        return hello
    }
}
