// swift-format-ignore-file
// Generated from wire.proto by `make protobuf`. Do not edit.
import Protobuf

struct WireMemberKind: ProtobufEnum {
    let rawValue: Int
    static let unspecified: Self = Self(rawValue: 0)
    static let node: Self = Self(rawValue: 1)
    static let agent: Self = Self(rawValue: 2)
}

struct WireRejectionReason: ProtobufEnum {
    let rawValue: Int
    static let unspecified: Self = Self(rawValue: 0)
    static let protocolVersion: Self = Self(rawValue: 1)
    static let otherCluster: Self = Self(rawValue: 2)
    static let unknownMember: Self = Self(rawValue: 3)
    static let nameTaken: Self = Self(rawValue: 4)
    static let certificateMismatch: Self = Self(rawValue: 5)
    static let malformed: Self = Self(rawValue: 6)
    static let tooManyConnections: Self = Self(rawValue: 7)
    static let stopping: Self = Self(rawValue: 8)
    static let removed: Self = Self(rawValue: 9)
}

struct WireVoteRefusal: ProtobufEnum {
    let rawValue: Int
    static let unspecified: Self = Self(rawValue: 0)
    static let staleTerm: Self = Self(rawValue: 1)
    static let leaderAlive: Self = Self(rawValue: 2)
    static let logBehind: Self = Self(rawValue: 3)
    static let alreadyVoted: Self = Self(rawValue: 4)
    static let storageStalled: Self = Self(rawValue: 5)
}

struct WireTargetProbe: ProtobufEnum {
    let rawValue: Int
    static let unspecified: Self = Self(rawValue: 0)
    static let tcp: Self = Self(rawValue: 1)
    static let http: Self = Self(rawValue: 2)
    static let icmp: Self = Self(rawValue: 3)
}

struct WireNodeRole: ProtobufEnum {
    let rawValue: Int
    static let unspecified: Self = Self(rawValue: 0)
    static let voter: Self = Self(rawValue: 1)
    static let learner: Self = Self(rawValue: 2)
}

struct WireMemberState: ProtobufEnum {
    let rawValue: Int
    static let unknown: Self = Self(rawValue: 0)
    static let up: Self = Self(rawValue: 1)
    static let suspect: Self = Self(rawValue: 2)
    static let degraded: Self = Self(rawValue: 3)
    static let down: Self = Self(rawValue: 4)
    static let maintenance: Self = Self(rawValue: 5)
}

struct WireDownReason: ProtobufEnum {
    let rawValue: Int
    static let unspecified: Self = Self(rawValue: 0)
    static let silent: Self = Self(rawValue: 1)
    static let refused: Self = Self(rawValue: 2)
    static let closed: Self = Self(rawValue: 3)
    static let stopped: Self = Self(rawValue: 4)
}

struct WireFrame: ProtobufMessage {
    var hello: WireHello { get { if case .hello(let value)? = body { value } else { WireHello() } } set { body = .hello(newValue) } }
    var rejection: WireRejection { get { if case .rejection(let value)? = body { value } else { WireRejection() } } set { body = .rejection(newValue) } }
    var ping: WirePing { get { if case .ping(let value)? = body { value } else { WirePing() } } set { body = .ping(newValue) } }
    var pong: WirePong { get { if case .pong(let value)? = body { value } else { WirePong() } } set { body = .pong(newValue) } }
    var raft: WireRaftMessage { get { if case .raft(let value)? = body { value } else { WireRaftMessage() } } set { body = .raft(newValue) } }
    var joinRequest: WireJoinRequest { get { if case .joinRequest(let value)? = body { value } else { WireJoinRequest() } } set { body = .joinRequest(newValue) } }
    var joinReply: WireJoinReply { get { if case .joinReply(let value)? = body { value } else { WireJoinReply() } } set { body = .joinReply(newValue) } }
    var operatorRequest: WireOperatorRequest { get { if case .operatorRequest(let value)? = body { value } else { WireOperatorRequest() } } set { body = .operatorRequest(newValue) } }
    var operatorReply: WireOperatorReply { get { if case .operatorReply(let value)? = body { value } else { WireOperatorReply() } } set { body = .operatorReply(newValue) } }
    var measurementRequest: WireMeasurementRequest { get { if case .measurementRequest(let value)? = body { value } else { WireMeasurementRequest() } } set { body = .measurementRequest(newValue) } }
    var measurementReply: WireMeasurementReply { get { if case .measurementReply(let value)? = body { value } else { WireMeasurementReply() } } set { body = .measurementReply(newValue) } }
    var padding: [UInt8] { get { if case .padding(let value)? = body { value } else { [] } } set { body = .padding(newValue) } }
    var timeline: WireTimelineFrame { get { if case .timeline(let value)? = body { value } else { WireTimelineFrame() } } set { body = .timeline(newValue) } }
    var moves: WireMoves { get { if case .moves(let value)? = body { value } else { WireMoves() } } set { body = .moves(newValue) } }
    var unknownFields: [UInt8] = []
    var body: OneOfBody?
    indirect enum OneOfBody {
        case hello(WireHello)
        case rejection(WireRejection)
        case ping(WirePing)
        case pong(WirePong)
        case raft(WireRaftMessage)
        case joinRequest(WireJoinRequest)
        case joinReply(WireJoinReply)
        case operatorRequest(WireOperatorRequest)
        case operatorReply(WireOperatorReply)
        case measurementRequest(WireMeasurementRequest)
        case measurementReply(WireMeasurementReply)
        case padding([UInt8])
        case timeline(WireTimelineFrame)
        case moves(WireMoves)
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 10: let earlier = hello; body = nil; hello = try reader.message(consume earlier)
            case 18: let earlier = rejection; body = nil; rejection = try reader.message(consume earlier)
            case 26: let earlier = ping; body = nil; ping = try reader.message(consume earlier)
            case 34: let earlier = pong; body = nil; pong = try reader.message(consume earlier)
            case 42: let earlier = raft; body = nil; raft = try reader.message(consume earlier)
            case 50: let earlier = joinRequest; body = nil; joinRequest = try reader.message(consume earlier)
            case 58: let earlier = joinReply; body = nil; joinReply = try reader.message(consume earlier)
            case 66: let earlier = operatorRequest; body = nil; operatorRequest = try reader.message(consume earlier)
            case 74: let earlier = operatorReply; body = nil; operatorReply = try reader.message(consume earlier)
            case 322: let earlier = measurementRequest; body = nil; measurementRequest = try reader.message(consume earlier)
            case 330: let earlier = measurementReply; body = nil; measurementReply = try reader.message(consume earlier)
            case 338: padding = try reader.bytes()
            case 482: let earlier = timeline; body = nil; timeline = try reader.message(consume earlier)
            case 490: let earlier = moves; body = nil; moves = try reader.message(consume earlier)
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if case .hello(let value)? = body { writer.tag(10); writer.message(value) }
        if case .rejection(let value)? = body { writer.tag(18); writer.message(value) }
        if case .ping(let value)? = body { writer.tag(26); writer.message(value) }
        if case .pong(let value)? = body { writer.tag(34); writer.message(value) }
        if case .raft(let value)? = body { writer.tag(42); writer.message(value) }
        if case .joinRequest(let value)? = body { writer.tag(50); writer.message(value) }
        if case .joinReply(let value)? = body { writer.tag(58); writer.message(value) }
        if case .operatorRequest(let value)? = body { writer.tag(66); writer.message(value) }
        if case .operatorReply(let value)? = body { writer.tag(74); writer.message(value) }
        if case .measurementRequest(let value)? = body { writer.tag(322); writer.message(value) }
        if case .measurementReply(let value)? = body { writer.tag(330); writer.message(value) }
        if case .padding(let value)? = body { writer.tag(338); writer.bytes(value) }
        if case .timeline(let value)? = body { writer.tag(482); writer.message(value) }
        if case .moves(let value)? = body { writer.tag(490); writer.message(value) }
    }
}

struct WireHello: ProtobufMessage {
    var protocolVersion: UInt32 = 0
    var clusterName: String = ""
    private var _clusterID: WireClusterIdentity?
    var clusterID: WireClusterIdentity { get { _clusterID ?? WireClusterIdentity() } set { _clusterID = newValue } }
    var hasClusterID: Bool { _clusterID != nil }
    var memberName: String = ""
    var incarnation: UInt64 = 0
    var boot: UInt64 = 0
    var programVersion: String = ""
    var listenAddress: String = ""
    var webURL: String = ""
    var kind: WireMemberKind = WireMemberKind(rawValue: 0)
    var bootstrapped: Bool = false
    var asksToJoin: Bool = false
    var floors: [WireFloor] = []
    var voters: [UInt64] = []
    var featureLevel: UInt32 = 0
    var telemetryPath: String = ""
    var addressGuessed: Bool = false
    var waitsToHeal: Bool = false
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: protocolVersion = try reader.uint32()
            case 18: clusterName = try reader.string()
            case 26: clusterID = try reader.message(_clusterID.take())
            case 34: memberName = try reader.string()
            case 41: incarnation = try reader.fixed64()
            case 49: boot = try reader.fixed64()
            case 58: programVersion = try reader.string()
            case 66: listenAddress = try reader.string()
            case 74: webURL = try reader.string()
            case 80: kind = try reader.enumeration()
            case 88: bootstrapped = try reader.bool()
            case 96: asksToJoin = try reader.bool()
            case 106: floors.append(try reader.message())
            case 113: voters.append(try reader.fixed64())
            case 114: try reader.packed(&voters) { reader throws(MalformedProtobuf) in try reader.fixed64() }
            case 120: featureLevel = try reader.uint32()
            case 130: telemetryPath = try reader.string()
            case 136: addressGuessed = try reader.bool()
            case 144: waitsToHeal = try reader.bool()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if protocolVersion != 0 { writer.tag(8); writer.uint32(protocolVersion) }
        if !clusterName.isEmpty { writer.tag(18); writer.string(clusterName) }
        if let value = _clusterID { writer.tag(26); writer.message(value) }
        if !memberName.isEmpty { writer.tag(34); writer.string(memberName) }
        if incarnation != 0 { writer.tag(41); writer.fixed64(incarnation) }
        if boot != 0 { writer.tag(49); writer.fixed64(boot) }
        if !programVersion.isEmpty { writer.tag(58); writer.string(programVersion) }
        if !listenAddress.isEmpty { writer.tag(66); writer.string(listenAddress) }
        if !webURL.isEmpty { writer.tag(74); writer.string(webURL) }
        if kind != WireMemberKind(rawValue: 0) { writer.tag(80); writer.enumeration(kind) }
        if bootstrapped != false { writer.tag(88); writer.bool(bootstrapped) }
        if asksToJoin != false { writer.tag(96); writer.bool(asksToJoin) }
        for value in floors { writer.tag(106); writer.message(value) }
        if !voters.isEmpty { writer.tag(114); writer.packed(voters) { $0.fixed64($1) } }
        if featureLevel != 0 { writer.tag(120); writer.uint32(featureLevel) }
        if !telemetryPath.isEmpty { writer.tag(130); writer.string(telemetryPath) }
        if addressGuessed != false { writer.tag(136); writer.bool(addressGuessed) }
        if waitsToHeal != false { writer.tag(144); writer.bool(waitsToHeal) }
    }
}

struct WireFloor: ProtobufMessage {
    var member: UInt64 = 0
    var index: UInt64 = 0
    var term: UInt64 = 0
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 9: member = try reader.fixed64()
            case 16: index = try reader.uint64()
            case 24: term = try reader.uint64()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if member != 0 { writer.tag(9); writer.fixed64(member) }
        if index != 0 { writer.tag(16); writer.uint64(index) }
        if term != 0 { writer.tag(24); writer.uint64(term) }
    }
}

struct WireRejection: ProtobufMessage {
    var reason: WireRejectionReason = WireRejectionReason(rawValue: 0)
    var text: String = ""
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: reason = try reader.enumeration()
            case 18: text = try reader.string()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if reason != WireRejectionReason(rawValue: 0) { writer.tag(8); writer.enumeration(reason) }
        if !text.isEmpty { writer.tag(18); writer.string(text) }
    }
}

struct WirePing: ProtobufMessage {
    var sequence: UInt64 = 0
    var sentNanoseconds: Int64 = 0
    var waitsToHeal: Bool = false
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: sequence = try reader.uint64()
            case 17: sentNanoseconds = try reader.sfixed64()
            case 24: waitsToHeal = try reader.bool()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if sequence != 0 { writer.tag(8); writer.uint64(sequence) }
        if sentNanoseconds != 0 { writer.tag(17); writer.sfixed64(sentNanoseconds) }
        if waitsToHeal != false { writer.tag(24); writer.bool(waitsToHeal) }
    }
}

struct WirePong: ProtobufMessage {
    var sequence: UInt64 = 0
    var echoedNanoseconds: Int64 = 0
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: sequence = try reader.uint64()
            case 17: echoedNanoseconds = try reader.sfixed64()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if sequence != 0 { writer.tag(8); writer.uint64(sequence) }
        if echoedNanoseconds != 0 { writer.tag(17); writer.sfixed64(echoedNanoseconds) }
    }
}

struct WireRaftMessage: ProtobufMessage {
    var term: UInt64 = 0
    var preVoteRequest: WireVoteRequest { get { if case .preVoteRequest(let value)? = body { value } else { WireVoteRequest() } } set { body = .preVoteRequest(newValue) } }
    var preVoteReply: WireVoteReply { get { if case .preVoteReply(let value)? = body { value } else { WireVoteReply() } } set { body = .preVoteReply(newValue) } }
    var voteRequest: WireVoteRequest { get { if case .voteRequest(let value)? = body { value } else { WireVoteRequest() } } set { body = .voteRequest(newValue) } }
    var voteReply: WireVoteReply { get { if case .voteReply(let value)? = body { value } else { WireVoteReply() } } set { body = .voteReply(newValue) } }
    var append: WireAppendRequest { get { if case .append(let value)? = body { value } else { WireAppendRequest() } } set { body = .append(newValue) } }
    var appendReply: WireAppendReply { get { if case .appendReply(let value)? = body { value } else { WireAppendReply() } } set { body = .appendReply(newValue) } }
    var heartbeat: WireHeartbeat { get { if case .heartbeat(let value)? = body { value } else { WireHeartbeat() } } set { body = .heartbeat(newValue) } }
    var heartbeatReply: WireHeartbeatReply { get { if case .heartbeatReply(let value)? = body { value } else { WireHeartbeatReply() } } set { body = .heartbeatReply(newValue) } }
    var timeoutNow: WireTimeoutNow { get { if case .timeoutNow(let value)? = body { value } else { WireTimeoutNow() } } set { body = .timeoutNow(newValue) } }
    var snapshotChunk: WireSnapshotChunk { get { if case .snapshotChunk(let value)? = body { value } else { WireSnapshotChunk() } } set { body = .snapshotChunk(newValue) } }
    var snapshotReply: WireSnapshotReply { get { if case .snapshotReply(let value)? = body { value } else { WireSnapshotReply() } } set { body = .snapshotReply(newValue) } }
    private var _health: WireHealthAttachment?
    var health: WireHealthAttachment { get { _health ?? WireHealthAttachment() } set { _health = newValue } }
    var hasHealth: Bool { _health != nil }
    var unknownFields: [UInt8] = []
    var body: OneOfBody?
    indirect enum OneOfBody {
        case preVoteRequest(WireVoteRequest)
        case preVoteReply(WireVoteReply)
        case voteRequest(WireVoteRequest)
        case voteReply(WireVoteReply)
        case append(WireAppendRequest)
        case appendReply(WireAppendReply)
        case heartbeat(WireHeartbeat)
        case heartbeatReply(WireHeartbeatReply)
        case timeoutNow(WireTimeoutNow)
        case snapshotChunk(WireSnapshotChunk)
        case snapshotReply(WireSnapshotReply)
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: term = try reader.uint64()
            case 18: let earlier = preVoteRequest; body = nil; preVoteRequest = try reader.message(consume earlier)
            case 26: let earlier = preVoteReply; body = nil; preVoteReply = try reader.message(consume earlier)
            case 34: let earlier = voteRequest; body = nil; voteRequest = try reader.message(consume earlier)
            case 42: let earlier = voteReply; body = nil; voteReply = try reader.message(consume earlier)
            case 50: let earlier = append; body = nil; append = try reader.message(consume earlier)
            case 58: let earlier = appendReply; body = nil; appendReply = try reader.message(consume earlier)
            case 66: let earlier = heartbeat; body = nil; heartbeat = try reader.message(consume earlier)
            case 74: let earlier = heartbeatReply; body = nil; heartbeatReply = try reader.message(consume earlier)
            case 82: let earlier = timeoutNow; body = nil; timeoutNow = try reader.message(consume earlier)
            case 90: let earlier = snapshotChunk; body = nil; snapshotChunk = try reader.message(consume earlier)
            case 98: let earlier = snapshotReply; body = nil; snapshotReply = try reader.message(consume earlier)
            case 122: health = try reader.message(_health.take())
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if term != 0 { writer.tag(8); writer.uint64(term) }
        if case .preVoteRequest(let value)? = body { writer.tag(18); writer.message(value) }
        if case .preVoteReply(let value)? = body { writer.tag(26); writer.message(value) }
        if case .voteRequest(let value)? = body { writer.tag(34); writer.message(value) }
        if case .voteReply(let value)? = body { writer.tag(42); writer.message(value) }
        if case .append(let value)? = body { writer.tag(50); writer.message(value) }
        if case .appendReply(let value)? = body { writer.tag(58); writer.message(value) }
        if case .heartbeat(let value)? = body { writer.tag(66); writer.message(value) }
        if case .heartbeatReply(let value)? = body { writer.tag(74); writer.message(value) }
        if case .timeoutNow(let value)? = body { writer.tag(82); writer.message(value) }
        if case .snapshotChunk(let value)? = body { writer.tag(90); writer.message(value) }
        if case .snapshotReply(let value)? = body { writer.tag(98); writer.message(value) }
        if let value = _health { writer.tag(122); writer.message(value) }
    }
}

struct WireVoteRequest: ProtobufMessage {
    var lastLogIndex: UInt64 = 0
    var lastLogTerm: UInt64 = 0
    var leaderCrashed: Bool = false
    var transfer: Bool = false
    var healing: Bool = false
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: lastLogIndex = try reader.uint64()
            case 16: lastLogTerm = try reader.uint64()
            case 24: leaderCrashed = try reader.bool()
            case 32: transfer = try reader.bool()
            case 40: healing = try reader.bool()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if lastLogIndex != 0 { writer.tag(8); writer.uint64(lastLogIndex) }
        if lastLogTerm != 0 { writer.tag(16); writer.uint64(lastLogTerm) }
        if leaderCrashed != false { writer.tag(24); writer.bool(leaderCrashed) }
        if transfer != false { writer.tag(32); writer.bool(transfer) }
        if healing != false { writer.tag(40); writer.bool(healing) }
    }
}

struct WireVoteReply: ProtobufMessage {
    var refusal: WireVoteRefusal = WireVoteRefusal(rawValue: 0)
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: refusal = try reader.enumeration()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if refusal != WireVoteRefusal(rawValue: 0) { writer.tag(8); writer.enumeration(refusal) }
    }
}

struct WireAppendRequest: ProtobufMessage {
    var previousIndex: UInt64 = 0
    var previousTerm: UInt64 = 0
    var commit: UInt64 = 0
    var entries: [WireEntry] = []
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: previousIndex = try reader.uint64()
            case 16: previousTerm = try reader.uint64()
            case 24: commit = try reader.uint64()
            case 34: entries.append(try reader.message())
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if previousIndex != 0 { writer.tag(8); writer.uint64(previousIndex) }
        if previousTerm != 0 { writer.tag(16); writer.uint64(previousTerm) }
        if commit != 0 { writer.tag(24); writer.uint64(commit) }
        for value in entries { writer.tag(34); writer.message(value) }
    }
}

struct WireAppendReply: ProtobufMessage {
    var accepted: WireAppendReply.Accepted { get { if case .accepted(let value)? = outcome { value } else { WireAppendReply.Accepted() } } set { outcome = .accepted(newValue) } }
    var rejected: WireAppendReply.Rejected { get { if case .rejected(let value)? = outcome { value } else { WireAppendReply.Rejected() } } set { outcome = .rejected(newValue) } }
    var unknownFields: [UInt8] = []
    var outcome: OneOfOutcome?
    indirect enum OneOfOutcome {
        case accepted(WireAppendReply.Accepted)
        case rejected(WireAppendReply.Rejected)
    }

    struct Accepted: ProtobufMessage {
        var match: UInt64 = 0
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 8: match = try reader.uint64()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if match != 0 { writer.tag(8); writer.uint64(match) }
        }
    }

    struct Rejected: ProtobufMessage {
        var rejected: UInt64 = 0
        var hint: UInt64 = 0
        var hintTerm: UInt64 = 0
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 8: rejected = try reader.uint64()
                case 16: hint = try reader.uint64()
                case 24: hintTerm = try reader.uint64()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if rejected != 0 { writer.tag(8); writer.uint64(rejected) }
            if hint != 0 { writer.tag(16); writer.uint64(hint) }
            if hintTerm != 0 { writer.tag(24); writer.uint64(hintTerm) }
        }
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 10: let earlier = accepted; outcome = nil; accepted = try reader.message(consume earlier)
            case 18: let earlier = rejected; outcome = nil; rejected = try reader.message(consume earlier)
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if case .accepted(let value)? = outcome { writer.tag(10); writer.message(value) }
        if case .rejected(let value)? = outcome { writer.tag(18); writer.message(value) }
    }
}

struct WireHeartbeat: ProtobufMessage {
    var commit: UInt64 = 0
    var round: UInt64 = 0
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: commit = try reader.uint64()
            case 16: round = try reader.uint64()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if commit != 0 { writer.tag(8); writer.uint64(commit) }
        if round != 0 { writer.tag(16); writer.uint64(round) }
    }
}

struct WireHeartbeatReply: ProtobufMessage {
    var round: UInt64 = 0
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: round = try reader.uint64()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if round != 0 { writer.tag(8); writer.uint64(round) }
    }
}

struct WireTimeoutNow: ProtobufMessage {
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        false
    }
    func write(to writer: inout ProtobufWriter) {
    }
}

struct WireSnapshotChunk: ProtobufMessage {
    var index: UInt64 = 0
    var term: UInt64 = 0
    var membershipIndex: UInt64 = 0
    private var _membership: WireMembership?
    var membership: WireMembership { get { _membership ?? WireMembership() } set { _membership = newValue } }
    var hasMembership: Bool { _membership != nil }
    var checksum: UInt64 = 0
    var totalBytes: UInt64 = 0
    var offset: UInt64 = 0
    var bytes: [UInt8] = []
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: index = try reader.uint64()
            case 16: term = try reader.uint64()
            case 24: membershipIndex = try reader.uint64()
            case 34: membership = try reader.message(_membership.take())
            case 41: checksum = try reader.fixed64()
            case 48: totalBytes = try reader.uint64()
            case 56: offset = try reader.uint64()
            case 66: bytes = try reader.bytes()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if index != 0 { writer.tag(8); writer.uint64(index) }
        if term != 0 { writer.tag(16); writer.uint64(term) }
        if membershipIndex != 0 { writer.tag(24); writer.uint64(membershipIndex) }
        if let value = _membership { writer.tag(34); writer.message(value) }
        if checksum != 0 { writer.tag(41); writer.fixed64(checksum) }
        if totalBytes != 0 { writer.tag(48); writer.uint64(totalBytes) }
        if offset != 0 { writer.tag(56); writer.uint64(offset) }
        if !bytes.isEmpty { writer.tag(66); writer.bytes(bytes) }
    }
}

struct WireSnapshotReply: ProtobufMessage {
    var index: UInt64 = 0
    var term: UInt64 = 0
    var checksum: UInt64 = 0
    var receivedBytes: UInt64 = 0
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: index = try reader.uint64()
            case 16: term = try reader.uint64()
            case 25: checksum = try reader.fixed64()
            case 32: receivedBytes = try reader.uint64()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if index != 0 { writer.tag(8); writer.uint64(index) }
        if term != 0 { writer.tag(16); writer.uint64(term) }
        if checksum != 0 { writer.tag(25); writer.fixed64(checksum) }
        if receivedBytes != 0 { writer.tag(32); writer.uint64(receivedBytes) }
    }
}

struct WireJoinRequest: ProtobufMessage {
    var sequence: UInt64 = 0
    var incarnation: UInt64 = 0
    var name: String = ""
    var address: String = ""
    var webURL: String = ""
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: sequence = try reader.uint64()
            case 17: incarnation = try reader.fixed64()
            case 26: name = try reader.string()
            case 34: address = try reader.string()
            case 42: webURL = try reader.string()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if sequence != 0 { writer.tag(8); writer.uint64(sequence) }
        if incarnation != 0 { writer.tag(17); writer.fixed64(incarnation) }
        if !name.isEmpty { writer.tag(26); writer.string(name) }
        if !address.isEmpty { writer.tag(34); writer.string(address) }
        if !webURL.isEmpty { writer.tag(42); writer.string(webURL) }
    }
}

struct WireMoves: ProtobufMessage {
    var moves: [WireMoves.Move] = []
    var unknownFields: [UInt8] = []

    struct Move: ProtobufMessage {
        var member: UInt64 = 0
        var address: String = ""
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 9: member = try reader.fixed64()
                case 18: address = try reader.string()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if member != 0 { writer.tag(9); writer.fixed64(member) }
            if !address.isEmpty { writer.tag(18); writer.string(address) }
        }
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 10: moves.append(try reader.message())
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        for value in moves { writer.tag(10); writer.message(value) }
    }
}

struct WireJoinReply: ProtobufMessage {
    var sequence: UInt64 = 0
    private var _membership: WireMembership?
    var membership: WireMembership { get { _membership ?? WireMembership() } set { _membership = newValue } }
    var hasMembership: Bool { _membership != nil }
    var refusal: String = ""
    var retry: Bool = false
    var removed: Bool = false
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: sequence = try reader.uint64()
            case 18: membership = try reader.message(_membership.take())
            case 26: refusal = try reader.string()
            case 32: retry = try reader.bool()
            case 40: removed = try reader.bool()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if sequence != 0 { writer.tag(8); writer.uint64(sequence) }
        if let value = _membership { writer.tag(18); writer.message(value) }
        if !refusal.isEmpty { writer.tag(26); writer.string(refusal) }
        if retry != false { writer.tag(32); writer.bool(retry) }
        if removed != false { writer.tag(40); writer.bool(removed) }
    }
}

struct WireOperatorRequest: ProtobufMessage {
    var sequence: UInt64 = 0
    var membershipChange: WireMembershipChange { get { if case .membershipChange(let value)? = body { value } else { WireMembershipChange() } } set { body = .membershipChange(newValue) } }
    var transferLeadership: WireTransferLeadership { get { if case .transferLeadership(let value)? = body { value } else { WireTransferLeadership() } } set { body = .transferLeadership(newValue) } }
    var roster: WireRosterCommand { get { if case .roster(let value)? = body { value } else { WireRosterCommand() } } set { body = .roster(newValue) } }
    var unknownFields: [UInt8] = []
    var body: OneOfBody?
    indirect enum OneOfBody {
        case membershipChange(WireMembershipChange)
        case transferLeadership(WireTransferLeadership)
        case roster(WireRosterCommand)
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: sequence = try reader.uint64()
            case 18: let earlier = membershipChange; body = nil; membershipChange = try reader.message(consume earlier)
            case 26: let earlier = transferLeadership; body = nil; transferLeadership = try reader.message(consume earlier)
            case 34: let earlier = roster; body = nil; roster = try reader.message(consume earlier)
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if sequence != 0 { writer.tag(8); writer.uint64(sequence) }
        if case .membershipChange(let value)? = body { writer.tag(18); writer.message(value) }
        if case .transferLeadership(let value)? = body { writer.tag(26); writer.message(value) }
        if case .roster(let value)? = body { writer.tag(34); writer.message(value) }
    }
}

struct WireRosterCommand: ProtobufMessage {
    var file: WireRosterCommand.File { get { if case .file(let value)? = body { value } else { WireRosterCommand.File() } } set { body = .file(newValue) } }
    var apply: WireRosterCommand.Apply { get { if case .apply(let value)? = body { value } else { WireRosterCommand.Apply() } } set { body = .apply(newValue) } }
    var maintain: WireRosterCommand.Maintain { get { if case .maintain(let value)? = body { value } else { WireRosterCommand.Maintain() } } set { body = .maintain(newValue) } }
    var poll: WireSourceReport { get { if case .poll(let value)? = body { value } else { WireSourceReport() } } set { body = .poll(newValue) } }
    var dropSource: String { get { if case .dropSource(let value)? = body { value } else { "" } } set { body = .dropSource(newValue) } }
    var plan: WireMaintenancePlan { get { if case .plan(let value)? = body { value } else { WireMaintenancePlan() } } set { body = .plan(newValue) } }
    var windows: WireMaintenanceSchedule { get { if case .windows(let value)? = body { value } else { WireMaintenanceSchedule() } } set { body = .windows(newValue) } }
    var end: WireRosterCommand.End { get { if case .end(let value)? = body { value } else { WireRosterCommand.End() } } set { body = .end(newValue) } }
    private var _windowsOf: UInt64?
    var windowsOf: UInt64 { get { _windowsOf ?? 0 } set { _windowsOf = newValue } }
    var hasWindowsOf: Bool { _windowsOf != nil }
    var addNotice: WireRosterCommand.AddNotice { get { if case .addNotice(let value)? = body { value } else { WireRosterCommand.AddNotice() } } set { body = .addNotice(newValue) } }
    var endNotice: WireRosterCommand.EndNotice { get { if case .endNotice(let value)? = body { value } else { WireRosterCommand.EndNotice() } } set { body = .endNotice(newValue) } }
    var offer: WireRosterChange.FileMark { get { if case .offer(let value)? = body { value } else { WireRosterChange.FileMark() } } set { body = .offer(newValue) } }
    var edit: WireRosterCommand.Edit { get { if case .edit(let value)? = body { value } else { WireRosterCommand.Edit() } } set { body = .edit(newValue) } }
    var unknownFields: [UInt8] = []
    var body: OneOfBody?
    indirect enum OneOfBody {
        case file(WireRosterCommand.File)
        case apply(WireRosterCommand.Apply)
        case maintain(WireRosterCommand.Maintain)
        case poll(WireSourceReport)
        case dropSource(String)
        case plan(WireMaintenancePlan)
        case windows(WireMaintenanceSchedule)
        case end(WireRosterCommand.End)
        case addNotice(WireRosterCommand.AddNotice)
        case endNotice(WireRosterCommand.EndNotice)
        case offer(WireRosterChange.FileMark)
        case edit(WireRosterCommand.Edit)
    }

    struct AddNotice: ProtobufMessage {
        var text: String = ""
        var target: String = ""
        private var _seconds: UInt32?
        var seconds: UInt32 { get { _seconds ?? 0 } set { _seconds = newValue } }
        var hasSeconds: Bool { _seconds != nil }
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 10: text = try reader.string()
                case 18: target = try reader.string()
                case 24: seconds = try reader.uint32()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if !text.isEmpty { writer.tag(10); writer.string(text) }
            if !target.isEmpty { writer.tag(18); writer.string(target) }
            if let value = _seconds { writer.tag(24); writer.uint32(value) }
        }
    }

    struct EndNotice: ProtobufMessage {
        private var _id: UInt32?
        var id: UInt32 { get { _id ?? 0 } set { _id = newValue } }
        var hasID: Bool { _id != nil }
        var deletes: Bool = false
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 8: id = try reader.uint32()
                case 16: deletes = try reader.bool()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if let value = _id { writer.tag(8); writer.uint32(value) }
            if deletes != false { writer.tag(16); writer.bool(deletes) }
        }
    }

    struct End: ProtobufMessage {
        private var _subject: WireMaintenancePlan?
        var subject: WireMaintenancePlan { get { _subject ?? WireMaintenancePlan() } set { _subject = newValue } }
        var hasSubject: Bool { _subject != nil }
        var onlyPlans: Bool = false
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 10: subject = try reader.message(_subject.take())
                case 16: onlyPlans = try reader.bool()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if let value = _subject { writer.tag(10); writer.message(value) }
            if onlyPlans != false { writer.tag(16); writer.bool(onlyPlans) }
        }
    }

    struct File: ProtobufMessage {
        var node: UInt64 = 0
        var name: String = ""
        private var _list: WireTargetList?
        var list: WireTargetList { get { _list ?? WireTargetList() } set { _list = newValue } }
        var hasList: Bool { _list != nil }
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 9: node = try reader.fixed64()
                case 18: name = try reader.string()
                case 26: list = try reader.message(_list.take())
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if node != 0 { writer.tag(9); writer.fixed64(node) }
            if !name.isEmpty { writer.tag(18); writer.string(name) }
            if let value = _list { writer.tag(26); writer.message(value) }
        }
    }

    struct Edit: ProtobufMessage {
        private var _file: WireRosterChange.FileMark?
        var file: WireRosterChange.FileMark { get { _file ?? WireRosterChange.FileMark() } set { _file = newValue } }
        var hasFile: Bool { _file != nil }
        var name: String = ""
        var basis: UInt64 = 0
        var list: WireTargetList { get { if case .list(let value)? = result { value } else { WireTargetList() } } set { result = .list(newValue) } }
        var digest: WireRosterChange.FileMark { get { if case .digest(let value)? = result { value } else { WireRosterChange.FileMark() } } set { result = .digest(newValue) } }
        var unknownFields: [UInt8] = []
        var result: OneOfResult?
        indirect enum OneOfResult {
            case list(WireTargetList)
            case digest(WireRosterChange.FileMark)
        }
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 10: file = try reader.message(_file.take())
                case 18: name = try reader.string()
                case 25: basis = try reader.fixed64()
                case 34: let earlier = list; result = nil; list = try reader.message(consume earlier)
                case 42: let earlier = digest; result = nil; digest = try reader.message(consume earlier)
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if let value = _file { writer.tag(10); writer.message(value) }
            if !name.isEmpty { writer.tag(18); writer.string(name) }
            if basis != 0 { writer.tag(25); writer.fixed64(basis) }
            if case .list(let value)? = result { writer.tag(34); writer.message(value) }
            if case .digest(let value)? = result { writer.tag(42); writer.message(value) }
        }
    }

    struct Apply: ProtobufMessage {
        var node: String = ""
        private var _list: WireTargetList?
        var list: WireTargetList { get { _list ?? WireTargetList() } set { _list = newValue } }
        var hasList: Bool { _list != nil }
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 10: node = try reader.string()
                case 18: list = try reader.message(_list.take())
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if !node.isEmpty { writer.tag(10); writer.string(node) }
            if let value = _list { writer.tag(18); writer.message(value) }
        }
    }

    struct Maintain: ProtobufMessage {
        var targets: [String] = []
        private var _maintenance: WireMembership.Maintenance?
        var maintenance: WireMembership.Maintenance { get { _maintenance ?? WireMembership.Maintenance() } set { _maintenance = newValue } }
        var hasMaintenance: Bool { _maintenance != nil }
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 10: targets.append(try reader.string())
                case 18: maintenance = try reader.message(_maintenance.take())
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            for value in targets { writer.tag(10); writer.string(value) }
            if let value = _maintenance { writer.tag(18); writer.message(value) }
        }
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 10: let earlier = file; body = nil; file = try reader.message(consume earlier)
            case 18: let earlier = apply; body = nil; apply = try reader.message(consume earlier)
            case 26: let earlier = maintain; body = nil; maintain = try reader.message(consume earlier)
            case 34: let earlier = poll; body = nil; poll = try reader.message(consume earlier)
            case 42: dropSource = try reader.string()
            case 50: let earlier = plan; body = nil; plan = try reader.message(consume earlier)
            case 66: let earlier = windows; body = nil; windows = try reader.message(consume earlier)
            case 74: let earlier = end; body = nil; end = try reader.message(consume earlier)
            case 81: windowsOf = try reader.fixed64()
            case 90: let earlier = addNotice; body = nil; addNotice = try reader.message(consume earlier)
            case 98: let earlier = endNotice; body = nil; endNotice = try reader.message(consume earlier)
            case 162: let earlier = offer; body = nil; offer = try reader.message(consume earlier)
            case 170: let earlier = edit; body = nil; edit = try reader.message(consume earlier)
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if case .file(let value)? = body { writer.tag(10); writer.message(value) }
        if case .apply(let value)? = body { writer.tag(18); writer.message(value) }
        if case .maintain(let value)? = body { writer.tag(26); writer.message(value) }
        if case .poll(let value)? = body { writer.tag(34); writer.message(value) }
        if case .dropSource(let value)? = body { writer.tag(42); writer.string(value) }
        if case .plan(let value)? = body { writer.tag(50); writer.message(value) }
        if case .windows(let value)? = body { writer.tag(66); writer.message(value) }
        if case .end(let value)? = body { writer.tag(74); writer.message(value) }
        if let value = _windowsOf { writer.tag(81); writer.fixed64(value) }
        if case .addNotice(let value)? = body { writer.tag(90); writer.message(value) }
        if case .endNotice(let value)? = body { writer.tag(98); writer.message(value) }
        if case .offer(let value)? = body { writer.tag(162); writer.message(value) }
        if case .edit(let value)? = body { writer.tag(170); writer.message(value) }
    }
}

struct WireMaintenancePlan: ProtobufMessage {
    var member: UInt64 { get { if case .member(let value)? = subject { value } else { 0 } } set { subject = .member(newValue) } }
    var target: String { get { if case .target(let value)? = subject { value } else { "" } } set { subject = .target(newValue) } }
    var labels: [WireTarget.Label] = []
    var startWallMilliseconds: Int64 = 0
    var endWallMilliseconds: Int64 = 0
    var reason: String = ""
    var recurring: Bool = false
    private var _given: WireMembership.Maintenance?
    var given: WireMembership.Maintenance { get { _given ?? WireMembership.Maintenance() } set { _given = newValue } }
    var hasGiven: Bool { _given != nil }
    var chosen: [UInt64] = []
    var unknownFields: [UInt8] = []
    var subject: OneOfSubject?
    indirect enum OneOfSubject {
        case member(UInt64)
        case target(String)
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 9: member = try reader.fixed64()
            case 18: target = try reader.string()
            case 26: labels.append(try reader.message())
            case 32: startWallMilliseconds = try reader.sint64()
            case 40: endWallMilliseconds = try reader.sint64()
            case 50: reason = try reader.string()
            case 56: recurring = try reader.bool()
            case 66: given = try reader.message(_given.take())
            case 81: chosen.append(try reader.fixed64())
            case 82: try reader.packed(&chosen) { reader throws(MalformedProtobuf) in try reader.fixed64() }
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if case .member(let value)? = subject { writer.tag(9); writer.fixed64(value) }
        if case .target(let value)? = subject { writer.tag(18); writer.string(value) }
        for value in labels { writer.tag(26); writer.message(value) }
        if startWallMilliseconds != 0 { writer.tag(32); writer.sint64(startWallMilliseconds) }
        if endWallMilliseconds != 0 { writer.tag(40); writer.sint64(endWallMilliseconds) }
        if !reason.isEmpty { writer.tag(50); writer.string(reason) }
        if recurring != false { writer.tag(56); writer.bool(recurring) }
        if let value = _given { writer.tag(66); writer.message(value) }
        if !chosen.isEmpty { writer.tag(82); writer.packed(chosen) { $0.fixed64($1) } }
    }
}

struct WireMaintenanceSchedule: ProtobufMessage {
    var plans: [WireMaintenancePlan] = []
    var exempt: [UInt64] = []
    var exemptStartWallMilliseconds: [Int64] = []
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 10: plans.append(try reader.message())
            case 17: exempt.append(try reader.fixed64())
            case 18: try reader.packed(&exempt) { reader throws(MalformedProtobuf) in try reader.fixed64() }
            case 24: exemptStartWallMilliseconds.append(try reader.sint64())
            case 26: try reader.packed(&exemptStartWallMilliseconds) { reader throws(MalformedProtobuf) in try reader.sint64() }
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        for value in plans { writer.tag(10); writer.message(value) }
        if !exempt.isEmpty { writer.tag(18); writer.packed(exempt) { $0.fixed64($1) } }
        if !exemptStartWallMilliseconds.isEmpty { writer.tag(26); writer.packed(exemptStartWallMilliseconds) { $0.sint64($1) } }
    }
}

struct WireMaintenanceDates: ProtobufMessage {
    var deadlines: [WireMaintenanceDates.Deadline] = []
    var expiredPlans: [WireMaintenancePlan] = []
    private var _jumpedAtMilliseconds: UInt64?
    var jumpedAtMilliseconds: UInt64 { get { _jumpedAtMilliseconds ?? 0 } set { _jumpedAtMilliseconds = newValue } }
    var hasJumpedAtMilliseconds: Bool { _jumpedAtMilliseconds != nil }
    var announced: [UInt64] = []
    var announcedWallMilliseconds: [Int64] = []
    var unknownFields: [UInt8] = []

    struct Deadline: ProtobufMessage {
        private var _maintenance: WireMembership.Maintenance?
        var maintenance: WireMembership.Maintenance { get { _maintenance ?? WireMembership.Maintenance() } set { _maintenance = newValue } }
        var hasMaintenance: Bool { _maintenance != nil }
        var wallMilliseconds: Int64 = 0
        var hasPassed: Bool = false
        var targets: [UInt32] = []
        var members: [UInt64] = []
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 10: maintenance = try reader.message(_maintenance.take())
                case 16: wallMilliseconds = try reader.sint64()
                case 24: hasPassed = try reader.bool()
                case 32: targets.append(try reader.uint32())
                case 34: try reader.packed(&targets) { reader throws(MalformedProtobuf) in try reader.uint32() }
                case 41: members.append(try reader.fixed64())
                case 42: try reader.packed(&members) { reader throws(MalformedProtobuf) in try reader.fixed64() }
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if let value = _maintenance { writer.tag(10); writer.message(value) }
            if wallMilliseconds != 0 { writer.tag(16); writer.sint64(wallMilliseconds) }
            if hasPassed != false { writer.tag(24); writer.bool(hasPassed) }
            if !targets.isEmpty { writer.tag(34); writer.packed(targets) { $0.uint32($1) } }
            if !members.isEmpty { writer.tag(42); writer.packed(members) { $0.fixed64($1) } }
        }
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 10: deadlines.append(try reader.message())
            case 18: expiredPlans.append(try reader.message())
            case 24: jumpedAtMilliseconds = try reader.uint64()
            case 33: announced.append(try reader.fixed64())
            case 34: try reader.packed(&announced) { reader throws(MalformedProtobuf) in try reader.fixed64() }
            case 40: announcedWallMilliseconds.append(try reader.sint64())
            case 42: try reader.packed(&announcedWallMilliseconds) { reader throws(MalformedProtobuf) in try reader.sint64() }
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        for value in deadlines { writer.tag(10); writer.message(value) }
        for value in expiredPlans { writer.tag(18); writer.message(value) }
        if let value = _jumpedAtMilliseconds { writer.tag(24); writer.uint64(value) }
        if !announced.isEmpty { writer.tag(34); writer.packed(announced) { $0.fixed64($1) } }
        if !announcedWallMilliseconds.isEmpty { writer.tag(42); writer.packed(announcedWallMilliseconds) { $0.sint64($1) } }
    }
}

struct WireNotices: ProtobufMessage {
    var notices: [WireNotices.Notice] = []
    var lastID: UInt32 = 0
    var unknownFields: [UInt8] = []

    struct Notice: ProtobufMessage {
        var id: UInt32 = 0
        var text: String = ""
        var target: String = ""
        var startWallMilliseconds: Int64 = 0
        private var _endWallMilliseconds: Int64?
        var endWallMilliseconds: Int64 { get { _endWallMilliseconds ?? 0 } set { _endWallMilliseconds = newValue } }
        var hasEndWallMilliseconds: Bool { _endWallMilliseconds != nil }
        var ended: Bool = false
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 8: id = try reader.uint32()
                case 18: text = try reader.string()
                case 26: target = try reader.string()
                case 32: startWallMilliseconds = try reader.sint64()
                case 40: endWallMilliseconds = try reader.sint64()
                case 48: ended = try reader.bool()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if id != 0 { writer.tag(8); writer.uint32(id) }
            if !text.isEmpty { writer.tag(18); writer.string(text) }
            if !target.isEmpty { writer.tag(26); writer.string(target) }
            if startWallMilliseconds != 0 { writer.tag(32); writer.sint64(startWallMilliseconds) }
            if let value = _endWallMilliseconds { writer.tag(40); writer.sint64(value) }
            if ended != false { writer.tag(48); writer.bool(ended) }
        }
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 10: notices.append(try reader.message())
            case 16: lastID = try reader.uint32()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        for value in notices { writer.tag(10); writer.message(value) }
        if lastID != 0 { writer.tag(16); writer.uint32(lastID) }
    }
}

struct WireTargetList: ProtobufMessage {
    var targets: [WireTarget] = []
    private var _table: WireTargetTable?
    var table: WireTargetTable { get { _table ?? WireTargetTable() } set { _table = newValue } }
    var hasTable: Bool { _table != nil }
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 10: targets.append(try reader.message())
            case 18: table = try reader.message(_table.take())
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        for value in targets { writer.tag(10); writer.message(value) }
        if let value = _table { writer.tag(18); writer.message(value) }
    }
}

struct WireTargetTable: ProtobufMessage {
    var texts: [String] = []
    var names: [UInt32] = []
    var addresses: [UInt32] = []
    var probes: [WireTargetProbe] = []
    var modules: [UInt32] = []
    var hostnames: [UInt32] = []
    var sources: [UInt32] = []
    var intervalsMilliseconds: [UInt32] = []
    var timeoutsMilliseconds: [UInt32] = []
    var labelCounts: [UInt32] = []
    var labelNames: [UInt32] = []
    var labelValues: [UInt32] = []
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 10: texts.append(try reader.string())
            case 16: names.append(try reader.uint32())
            case 18: try reader.packed(&names) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 24: addresses.append(try reader.uint32())
            case 26: try reader.packed(&addresses) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 32: probes.append(try reader.enumeration())
            case 34: try reader.packed(&probes) { reader throws(MalformedProtobuf) in try reader.enumeration() }
            case 40: modules.append(try reader.uint32())
            case 42: try reader.packed(&modules) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 48: hostnames.append(try reader.uint32())
            case 50: try reader.packed(&hostnames) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 56: sources.append(try reader.uint32())
            case 58: try reader.packed(&sources) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 64: intervalsMilliseconds.append(try reader.uint32())
            case 66: try reader.packed(&intervalsMilliseconds) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 72: timeoutsMilliseconds.append(try reader.uint32())
            case 74: try reader.packed(&timeoutsMilliseconds) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 80: labelCounts.append(try reader.uint32())
            case 82: try reader.packed(&labelCounts) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 88: labelNames.append(try reader.uint32())
            case 90: try reader.packed(&labelNames) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 96: labelValues.append(try reader.uint32())
            case 98: try reader.packed(&labelValues) { reader throws(MalformedProtobuf) in try reader.uint32() }
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        for value in texts { writer.tag(10); writer.string(value) }
        if !names.isEmpty { writer.tag(18); writer.packed(names) { $0.uint32($1) } }
        if !addresses.isEmpty { writer.tag(26); writer.packed(addresses) { $0.uint32($1) } }
        if !probes.isEmpty { writer.tag(34); writer.packed(probes) { $0.enumeration($1) } }
        if !modules.isEmpty { writer.tag(42); writer.packed(modules) { $0.uint32($1) } }
        if !hostnames.isEmpty { writer.tag(50); writer.packed(hostnames) { $0.uint32($1) } }
        if !sources.isEmpty { writer.tag(58); writer.packed(sources) { $0.uint32($1) } }
        if !intervalsMilliseconds.isEmpty { writer.tag(66); writer.packed(intervalsMilliseconds) { $0.uint32($1) } }
        if !timeoutsMilliseconds.isEmpty { writer.tag(74); writer.packed(timeoutsMilliseconds) { $0.uint32($1) } }
        if !labelCounts.isEmpty { writer.tag(82); writer.packed(labelCounts) { $0.uint32($1) } }
        if !labelNames.isEmpty { writer.tag(90); writer.packed(labelNames) { $0.uint32($1) } }
        if !labelValues.isEmpty { writer.tag(98); writer.packed(labelValues) { $0.uint32($1) } }
    }
}

struct WireReasons: ProtobufMessage {
    var texts: [String] = []
    var numbers: [UInt32] = []
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 10: texts.append(try reader.string())
            case 16: numbers.append(try reader.uint32())
            case 18: try reader.packed(&numbers) { reader throws(MalformedProtobuf) in try reader.uint32() }
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        for value in texts { writer.tag(10); writer.string(value) }
        if !numbers.isEmpty { writer.tag(18); writer.packed(numbers) { $0.uint32($1) } }
    }
}

struct WireSourceReport: ProtobufMessage {
    var source: String = ""
    var node: UInt64 = 0
    var intervalMilliseconds: UInt32 = 0
    private var _failure: String?
    var failure: String { get { _failure ?? "" } set { _failure = newValue } }
    var hasFailure: Bool { _failure != nil }
    private var _listed: WireTargetList?
    var listed: WireTargetList { get { _listed ?? WireTargetList() } set { _listed = newValue } }
    var hasListed: Bool { _listed != nil }
    var missing: [UInt32] = []
    var missingWithJob: [UInt32] = []
    var skipped: UInt32 = 0
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 10: source = try reader.string()
            case 17: node = try reader.fixed64()
            case 24: intervalMilliseconds = try reader.uint32()
            case 34: failure = try reader.string()
            case 42: listed = try reader.message(_listed.take())
            case 48: missing.append(try reader.uint32())
            case 50: try reader.packed(&missing) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 56: missingWithJob.append(try reader.uint32())
            case 58: try reader.packed(&missingWithJob) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 64: skipped = try reader.uint32()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if !source.isEmpty { writer.tag(10); writer.string(source) }
        if node != 0 { writer.tag(17); writer.fixed64(node) }
        if intervalMilliseconds != 0 { writer.tag(24); writer.uint32(intervalMilliseconds) }
        if let value = _failure { writer.tag(34); writer.string(value) }
        if let value = _listed { writer.tag(42); writer.message(value) }
        if !missing.isEmpty { writer.tag(50); writer.packed(missing) { $0.uint32($1) } }
        if !missingWithJob.isEmpty { writer.tag(58); writer.packed(missingWithJob) { $0.uint32($1) } }
        if skipped != 0 { writer.tag(64); writer.uint32(skipped) }
    }
}

struct WireTargetSource: ProtobufMessage {
    var name: String = ""
    var slot: UInt32 = 0
    var reporter: UInt64 = 0
    var intervalMilliseconds: UInt32 = 0
    private var _failure: String?
    var failure: String { get { _failure ?? "" } set { _failure = newValue } }
    var hasFailure: Bool { _failure != nil }
    var sinceWallMilliseconds: Int64 = 0
    var skipped: UInt32 = 0
    private var _countedMilliseconds: UInt64?
    var countedMilliseconds: UInt64 { get { _countedMilliseconds ?? 0 } set { _countedMilliseconds = newValue } }
    var hasCountedMilliseconds: Bool { _countedMilliseconds != nil }
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 10: name = try reader.string()
            case 16: slot = try reader.uint32()
            case 25: reporter = try reader.fixed64()
            case 32: intervalMilliseconds = try reader.uint32()
            case 42: failure = try reader.string()
            case 48: sinceWallMilliseconds = try reader.sint64()
            case 56: skipped = try reader.uint32()
            case 64: countedMilliseconds = try reader.uint64()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if !name.isEmpty { writer.tag(10); writer.string(name) }
        if slot != 0 { writer.tag(16); writer.uint32(slot) }
        if reporter != 0 { writer.tag(25); writer.fixed64(reporter) }
        if intervalMilliseconds != 0 { writer.tag(32); writer.uint32(intervalMilliseconds) }
        if let value = _failure { writer.tag(42); writer.string(value) }
        if sinceWallMilliseconds != 0 { writer.tag(48); writer.sint64(sinceWallMilliseconds) }
        if skipped != 0 { writer.tag(56); writer.uint32(skipped) }
        if let value = _countedMilliseconds { writer.tag(64); writer.uint64(value) }
    }
}

struct WireTargetListing: ProtobufMessage {
    var target: UInt32 = 0
    var sources: UInt32 = 0
    private var _missingSinceMilliseconds: UInt64?
    var missingSinceMilliseconds: UInt64 { get { _missingSinceMilliseconds ?? 0 } set { _missingSinceMilliseconds = newValue } }
    var hasMissingSinceMilliseconds: Bool { _missingSinceMilliseconds != nil }
    var missedPolls: UInt32 = 0
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: target = try reader.uint32()
            case 16: sources = try reader.uint32()
            case 24: missingSinceMilliseconds = try reader.uint64()
            case 32: missedPolls = try reader.uint32()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if target != 0 { writer.tag(8); writer.uint32(target) }
        if sources != 0 { writer.tag(16); writer.uint32(sources) }
        if let value = _missingSinceMilliseconds { writer.tag(24); writer.uint64(value) }
        if missedPolls != 0 { writer.tag(32); writer.uint32(missedPolls) }
    }
}

struct WireTarget: ProtobufMessage {
    var name: String = ""
    var address: String = ""
    var probe: WireTargetProbe = WireTargetProbe(rawValue: 0)
    var labels: [WireTarget.Label] = []
    var unknownFields: [UInt8] = []

    struct Label: ProtobufMessage {
        var name: String = ""
        var value: String = ""
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 10: name = try reader.string()
                case 18: value = try reader.string()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if !name.isEmpty { writer.tag(10); writer.string(name) }
            if !value.isEmpty { writer.tag(18); writer.string(value) }
        }
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 10: name = try reader.string()
            case 18: address = try reader.string()
            case 24: probe = try reader.enumeration()
            case 34: labels.append(try reader.message())
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if !name.isEmpty { writer.tag(10); writer.string(name) }
        if !address.isEmpty { writer.tag(18); writer.string(address) }
        if probe != WireTargetProbe(rawValue: 0) { writer.tag(24); writer.enumeration(probe) }
        for value in labels { writer.tag(34); writer.message(value) }
    }
}

struct WireMembershipChange: ProtobufMessage {
    var add: WireMembership.Member { get { if case .add(let value)? = body { value } else { WireMembership.Member() } } set { body = .add(newValue) } }
    var promote: UInt64 { get { if case .promote(let value)? = body { value } else { 0 } } set { body = .promote(newValue) } }
    var demote: UInt64 { get { if case .demote(let value)? = body { value } else { 0 } } set { body = .demote(newValue) } }
    var remove: UInt64 { get { if case .remove(let value)? = body { value } else { 0 } } set { body = .remove(newValue) } }
    var replace: WireMembershipChange.Replace { get { if case .replace(let value)? = body { value } else { WireMembershipChange.Replace() } } set { body = .replace(newValue) } }
    var maintain: WireMembershipChange.Maintain { get { if case .maintain(let value)? = body { value } else { WireMembershipChange.Maintain() } } set { body = .maintain(newValue) } }
    var relocate: WireMembershipChange.Relocate { get { if case .relocate(let value)? = body { value } else { WireMembershipChange.Relocate() } } set { body = .relocate(newValue) } }
    var unknownFields: [UInt8] = []
    var body: OneOfBody?
    indirect enum OneOfBody {
        case add(WireMembership.Member)
        case promote(UInt64)
        case demote(UInt64)
        case remove(UInt64)
        case replace(WireMembershipChange.Replace)
        case maintain(WireMembershipChange.Maintain)
        case relocate(WireMembershipChange.Relocate)
    }

    struct Relocate: ProtobufMessage {
        var member: UInt64 = 0
        var address: String = ""
        var webURL: String = ""
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 9: member = try reader.fixed64()
                case 18: address = try reader.string()
                case 26: webURL = try reader.string()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if member != 0 { writer.tag(9); writer.fixed64(member) }
            if !address.isEmpty { writer.tag(18); writer.string(address) }
            if !webURL.isEmpty { writer.tag(26); writer.string(webURL) }
        }
    }

    struct Replace: ProtobufMessage {
        var old: UInt64 = 0
        private var _new: WireMembership.Member?
        var new: WireMembership.Member { get { _new ?? WireMembership.Member() } set { _new = newValue } }
        var hasNew: Bool { _new != nil }
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 9: old = try reader.fixed64()
                case 18: new = try reader.message(_new.take())
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if old != 0 { writer.tag(9); writer.fixed64(old) }
            if let value = _new { writer.tag(18); writer.message(value) }
        }
    }

    struct Maintain: ProtobufMessage {
        var member: UInt64 = 0
        private var _maintenance: WireMembership.Maintenance?
        var maintenance: WireMembership.Maintenance { get { _maintenance ?? WireMembership.Maintenance() } set { _maintenance = newValue } }
        var hasMaintenance: Bool { _maintenance != nil }
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 9: member = try reader.fixed64()
                case 18: maintenance = try reader.message(_maintenance.take())
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if member != 0 { writer.tag(9); writer.fixed64(member) }
            if let value = _maintenance { writer.tag(18); writer.message(value) }
        }
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 10: let earlier = add; body = nil; add = try reader.message(consume earlier)
            case 17: promote = try reader.fixed64()
            case 25: demote = try reader.fixed64()
            case 33: remove = try reader.fixed64()
            case 42: let earlier = replace; body = nil; replace = try reader.message(consume earlier)
            case 50: let earlier = maintain; body = nil; maintain = try reader.message(consume earlier)
            case 58: let earlier = relocate; body = nil; relocate = try reader.message(consume earlier)
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if case .add(let value)? = body { writer.tag(10); writer.message(value) }
        if case .promote(let value)? = body { writer.tag(17); writer.fixed64(value) }
        if case .demote(let value)? = body { writer.tag(25); writer.fixed64(value) }
        if case .remove(let value)? = body { writer.tag(33); writer.fixed64(value) }
        if case .replace(let value)? = body { writer.tag(42); writer.message(value) }
        if case .maintain(let value)? = body { writer.tag(50); writer.message(value) }
        if case .relocate(let value)? = body { writer.tag(58); writer.message(value) }
    }
}

struct WireTransferLeadership: ProtobufMessage {
    private var _target: UInt64?
    var target: UInt64 { get { _target ?? 0 } set { _target = newValue } }
    var hasTarget: Bool { _target != nil }
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 9: target = try reader.fixed64()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if let value = _target { writer.tag(9); writer.fixed64(value) }
    }
}

struct WireOperatorReply: ProtobufMessage {
    var sequence: UInt64 = 0
    var refusal: String = ""
    var logIndex: UInt64 = 0
    var unavailable: Bool = false
    var released: WireOperatorReply.Released { get { if case .released(let value)? = ended { value } else { WireOperatorReply.Released() } } set { ended = .released(newValue) } }
    var cancelled: WireOperatorReply.Cancelled { get { if case .cancelled(let value)? = ended { value } else { WireOperatorReply.Cancelled() } } set { ended = .cancelled(newValue) } }
    var withdrawnStartWallMilliseconds: Int64 { get { if case .withdrawnStartWallMilliseconds(let value)? = ended { value } else { 0 } } set { ended = .withdrawnStartWallMilliseconds(newValue) } }
    var refusalCode: UInt32 = 0
    var listNeeded: Bool = false
    var unknownFields: [UInt8] = []
    var ended: OneOfEnded?
    indirect enum OneOfEnded {
        case released(WireOperatorReply.Released)
        case cancelled(WireOperatorReply.Cancelled)
        case withdrawnStartWallMilliseconds(Int64)
    }

    struct Released: ProtobufMessage {
        var count: UInt32 = 0
        var wasPlanned: Bool = false
        private var _nextWallMilliseconds: Int64?
        var nextWallMilliseconds: Int64 { get { _nextWallMilliseconds ?? 0 } set { _nextWallMilliseconds = newValue } }
        var hasNextWallMilliseconds: Bool { _nextWallMilliseconds != nil }
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 8: count = try reader.uint32()
                case 16: wasPlanned = try reader.bool()
                case 24: nextWallMilliseconds = try reader.sint64()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if count != 0 { writer.tag(8); writer.uint32(count) }
            if wasPlanned != false { writer.tag(16); writer.bool(wasPlanned) }
            if let value = _nextWallMilliseconds { writer.tag(24); writer.sint64(value) }
        }
    }

    struct Cancelled: ProtobufMessage {
        var count: UInt32 = 0
        var firstWallMilliseconds: Int64 = 0
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 8: count = try reader.uint32()
                case 16: firstWallMilliseconds = try reader.sint64()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if count != 0 { writer.tag(8); writer.uint32(count) }
            if firstWallMilliseconds != 0 { writer.tag(16); writer.sint64(firstWallMilliseconds) }
        }
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: sequence = try reader.uint64()
            case 18: refusal = try reader.string()
            case 24: logIndex = try reader.uint64()
            case 32: unavailable = try reader.bool()
            case 42: let earlier = released; ended = nil; released = try reader.message(consume earlier)
            case 50: let earlier = cancelled; ended = nil; cancelled = try reader.message(consume earlier)
            case 56: withdrawnStartWallMilliseconds = try reader.sint64()
            case 64: refusalCode = try reader.uint32()
            case 160: listNeeded = try reader.bool()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if sequence != 0 { writer.tag(8); writer.uint64(sequence) }
        if !refusal.isEmpty { writer.tag(18); writer.string(refusal) }
        if logIndex != 0 { writer.tag(24); writer.uint64(logIndex) }
        if unavailable != false { writer.tag(32); writer.bool(unavailable) }
        if case .released(let value)? = ended { writer.tag(42); writer.message(value) }
        if case .cancelled(let value)? = ended { writer.tag(50); writer.message(value) }
        if case .withdrawnStartWallMilliseconds(let value)? = ended { writer.tag(56); writer.sint64(value) }
        if refusalCode != 0 { writer.tag(64); writer.uint32(refusalCode) }
        if listNeeded != false { writer.tag(160); writer.bool(listNeeded) }
    }
}

struct WireMeasurementRequest: ProtobufMessage {
    var sequence: UInt64 = 0
    var target: UInt32 = 0
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: sequence = try reader.uint64()
            case 16: target = try reader.uint32()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if sequence != 0 { writer.tag(8); writer.uint64(sequence) }
        if target != 0 { writer.tag(16); writer.uint32(target) }
    }
}

struct WireMeasurementReply: ProtobufMessage {
    var sequence: UInt64 = 0
    private var _success: Bool?
    var success: Bool { get { _success ?? false } set { _success = newValue } }
    var hasSuccess: Bool { _success != nil }
    var reason: String = ""
    var detail: String = ""
    private var _ageMicroseconds: UInt64?
    var ageMicroseconds: UInt64 { get { _ageMicroseconds ?? 0 } set { _ageMicroseconds = newValue } }
    var hasAgeMicroseconds: Bool { _ageMicroseconds != nil }
    private var _latencyMicroseconds: UInt64?
    var latencyMicroseconds: UInt64 { get { _latencyMicroseconds ?? 0 } set { _latencyMicroseconds = newValue } }
    var hasLatencyMicroseconds: Bool { _latencyMicroseconds != nil }
    var phaseNames: [String] = []
    var phaseMicroseconds: [UInt64] = []
    private var _certificateExpiryMilliseconds: Int64?
    var certificateExpiryMilliseconds: Int64 { get { _certificateExpiryMilliseconds ?? 0 } set { _certificateExpiryMilliseconds = newValue } }
    var hasCertificateExpiryMilliseconds: Bool { _certificateExpiryMilliseconds != nil }
    var recent: [Int32] = []
    private var _lastFailure: WireMeasurementReply.Failure?
    var lastFailure: WireMeasurementReply.Failure { get { _lastFailure ?? WireMeasurementReply.Failure() } set { _lastFailure = newValue } }
    var hasLastFailure: Bool { _lastFailure != nil }
    var requestsPerDay: UInt64 = 0
    var bytesPerDay: UInt64 = 0
    var certificateNote: String = ""
    var addresses: [WireMeasurementReply.Address] = []
    var fallback: String = ""
    var unknownFields: [UInt8] = []

    struct Address: ProtobufMessage {
        var address: String = ""
        private var _ageMicroseconds: UInt64?
        var ageMicroseconds: UInt64 { get { _ageMicroseconds ?? 0 } set { _ageMicroseconds = newValue } }
        var hasAgeMicroseconds: Bool { _ageMicroseconds != nil }
        var reason: String = ""
        private var _certificateExpiryMilliseconds: Int64?
        var certificateExpiryMilliseconds: Int64 { get { _certificateExpiryMilliseconds ?? 0 } set { _certificateExpiryMilliseconds = newValue } }
        var hasCertificateExpiryMilliseconds: Bool { _certificateExpiryMilliseconds != nil }
        var host: String = ""
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 10: address = try reader.string()
                case 16: ageMicroseconds = try reader.uint64()
                case 26: reason = try reader.string()
                case 32: certificateExpiryMilliseconds = try reader.sint64()
                case 42: host = try reader.string()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if !address.isEmpty { writer.tag(10); writer.string(address) }
            if let value = _ageMicroseconds { writer.tag(16); writer.uint64(value) }
            if !reason.isEmpty { writer.tag(26); writer.string(reason) }
            if let value = _certificateExpiryMilliseconds { writer.tag(32); writer.sint64(value) }
            if !host.isEmpty { writer.tag(42); writer.string(host) }
        }
    }

    struct Failure: ProtobufMessage {
        var reason: String = ""
        var detail: String = ""
        var ageMicroseconds: UInt64 = 0
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 10: reason = try reader.string()
                case 18: detail = try reader.string()
                case 24: ageMicroseconds = try reader.uint64()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if !reason.isEmpty { writer.tag(10); writer.string(reason) }
            if !detail.isEmpty { writer.tag(18); writer.string(detail) }
            if ageMicroseconds != 0 { writer.tag(24); writer.uint64(ageMicroseconds) }
        }
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: sequence = try reader.uint64()
            case 16: success = try reader.bool()
            case 26: reason = try reader.string()
            case 34: detail = try reader.string()
            case 40: ageMicroseconds = try reader.uint64()
            case 48: latencyMicroseconds = try reader.uint64()
            case 58: phaseNames.append(try reader.string())
            case 64: phaseMicroseconds.append(try reader.uint64())
            case 66: try reader.packed(&phaseMicroseconds) { reader throws(MalformedProtobuf) in try reader.uint64() }
            case 72: certificateExpiryMilliseconds = try reader.sint64()
            case 80: recent.append(try reader.sint32())
            case 82: try reader.packed(&recent) { reader throws(MalformedProtobuf) in try reader.sint32() }
            case 90: lastFailure = try reader.message(_lastFailure.take())
            case 96: requestsPerDay = try reader.uint64()
            case 104: bytesPerDay = try reader.uint64()
            case 114: certificateNote = try reader.string()
            case 122: addresses.append(try reader.message())
            case 130: fallback = try reader.string()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if sequence != 0 { writer.tag(8); writer.uint64(sequence) }
        if let value = _success { writer.tag(16); writer.bool(value) }
        if !reason.isEmpty { writer.tag(26); writer.string(reason) }
        if !detail.isEmpty { writer.tag(34); writer.string(detail) }
        if let value = _ageMicroseconds { writer.tag(40); writer.uint64(value) }
        if let value = _latencyMicroseconds { writer.tag(48); writer.uint64(value) }
        for value in phaseNames { writer.tag(58); writer.string(value) }
        if !phaseMicroseconds.isEmpty { writer.tag(66); writer.packed(phaseMicroseconds) { $0.uint64($1) } }
        if let value = _certificateExpiryMilliseconds { writer.tag(72); writer.sint64(value) }
        if !recent.isEmpty { writer.tag(82); writer.packed(recent) { $0.sint32($1) } }
        if let value = _lastFailure { writer.tag(90); writer.message(value) }
        if requestsPerDay != 0 { writer.tag(96); writer.uint64(requestsPerDay) }
        if bytesPerDay != 0 { writer.tag(104); writer.uint64(bytesPerDay) }
        if !certificateNote.isEmpty { writer.tag(114); writer.string(certificateNote) }
        for value in addresses { writer.tag(122); writer.message(value) }
        if !fallback.isEmpty { writer.tag(130); writer.string(fallback) }
    }
}

struct WireEntry: ProtobufMessage {
    var index: UInt64 = 0
    var term: UInt64 = 0
    var noop: WireNoop { get { if case .noop(let value)? = content { value } else { WireNoop() } } set { content = .noop(newValue) } }
    var membership: WireMembership { get { if case .membership(let value)? = content { value } else { WireMembership() } } set { content = .membership(newValue) } }
    var command: [UInt8] { get { if case .command(let value)? = content { value } else { [] } } set { content = .command(newValue) } }
    var unknownFields: [UInt8] = []
    var content: OneOfContent?
    indirect enum OneOfContent {
        case noop(WireNoop)
        case membership(WireMembership)
        case command([UInt8])
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: index = try reader.uint64()
            case 16: term = try reader.uint64()
            case 26: let earlier = noop; content = nil; noop = try reader.message(consume earlier)
            case 34: let earlier = membership; content = nil; membership = try reader.message(consume earlier)
            case 42: command = try reader.bytes()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if index != 0 { writer.tag(8); writer.uint64(index) }
        if term != 0 { writer.tag(16); writer.uint64(term) }
        if case .noop(let value)? = content { writer.tag(26); writer.message(value) }
        if case .membership(let value)? = content { writer.tag(34); writer.message(value) }
        if case .command(let value)? = content { writer.tag(42); writer.bytes(value) }
    }
}

struct WireNoop: ProtobufMessage {
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        false
    }
    func write(to writer: inout ProtobufWriter) {
    }
}

struct WireClusterIdentity: ProtobufMessage {
    var high: UInt64 = 0
    var low: UInt64 = 0
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 9: high = try reader.fixed64()
            case 17: low = try reader.fixed64()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if high != 0 { writer.tag(9); writer.fixed64(high) }
        if low != 0 { writer.tag(17); writer.fixed64(low) }
    }
}

struct WireMembership: ProtobufMessage {
    private var _clusterID: WireClusterIdentity?
    var clusterID: WireClusterIdentity { get { _clusterID ?? WireClusterIdentity() } set { _clusterID = newValue } }
    var hasClusterID: Bool { _clusterID != nil }
    var members: [WireMembership.Member] = []
    var unknownFields: [UInt8] = []

    struct Member: ProtobufMessage {
        var id: UInt64 = 0
        var name: String = ""
        var role: WireNodeRole = WireNodeRole(rawValue: 0)
        var address: String = ""
        var webURL: String = ""
        private var _maintenance: WireMembership.Maintenance?
        var maintenance: WireMembership.Maintenance { get { _maintenance ?? WireMembership.Maintenance() } set { _maintenance = newValue } }
        var hasMaintenance: Bool { _maintenance != nil }
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 9: id = try reader.fixed64()
                case 18: name = try reader.string()
                case 24: role = try reader.enumeration()
                case 34: address = try reader.string()
                case 42: webURL = try reader.string()
                case 50: maintenance = try reader.message(_maintenance.take())
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if id != 0 { writer.tag(9); writer.fixed64(id) }
            if !name.isEmpty { writer.tag(18); writer.string(name) }
            if role != WireNodeRole(rawValue: 0) { writer.tag(24); writer.enumeration(role) }
            if !address.isEmpty { writer.tag(34); writer.string(address) }
            if !webURL.isEmpty { writer.tag(42); writer.string(webURL) }
            if let value = _maintenance { writer.tag(50); writer.message(value) }
        }
    }

    struct Maintenance: ProtobufMessage {
        var endMilliseconds: UInt64 = 0
        var reason: String = ""
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 8: endMilliseconds = try reader.uint64()
                case 18: reason = try reader.string()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if endMilliseconds != 0 { writer.tag(8); writer.uint64(endMilliseconds) }
            if !reason.isEmpty { writer.tag(18); writer.string(reason) }
        }
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 10: clusterID = try reader.message(_clusterID.take())
            case 18: members.append(try reader.message())
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if let value = _clusterID { writer.tag(10); writer.message(value) }
        for value in members { writer.tag(18); writer.message(value) }
    }
}

struct WireCommand: ProtobufMessage {
    var healthRound: WireHealthRound { get { if case .healthRound(let value)? = body { value } else { WireHealthRound() } } set { body = .healthRound(newValue) } }
    var unknownFields: [UInt8] = []
    var body: OneOfBody?
    indirect enum OneOfBody {
        case healthRound(WireHealthRound)
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 10: let earlier = healthRound; body = nil; healthRound = try reader.message(consume earlier)
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if case .healthRound(let value)? = body { writer.tag(10); writer.message(value) }
    }
}

struct WireCommandLevel: ProtobufMessage {
    private var _healthRound: WireCommandLevel.Round?
    var healthRound: WireCommandLevel.Round { get { _healthRound ?? WireCommandLevel.Round() } set { _healthRound = newValue } }
    var hasHealthRound: Bool { _healthRound != nil }
    var unknownFields: [UInt8] = []

    struct Round: ProtobufMessage {
        private var _roster: WireCommandLevel.Part?
        var roster: WireCommandLevel.Part { get { _roster ?? WireCommandLevel.Part() } set { _roster = newValue } }
        var hasRoster: Bool { _roster != nil }
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 82: roster = try reader.message(_roster.take())
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if let value = _roster { writer.tag(82); writer.message(value) }
        }
    }

    struct Part: ProtobufMessage {
        var requiredLevel: UInt32 = 0
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 72: requiredLevel = try reader.uint32()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if requiredLevel != 0 { writer.tag(72); writer.uint32(requiredLevel) }
        }
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 10: healthRound = try reader.message(_healthRound.take())
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if let value = _healthRound { writer.tag(10); writer.message(value) }
    }
}

struct WireCommandFloors: ProtobufMessage {
    private var _healthRound: WireCommandFloors.Round?
    var healthRound: WireCommandFloors.Round { get { _healthRound ?? WireCommandFloors.Round() } set { _healthRound = newValue } }
    var hasHealthRound: Bool { _healthRound != nil }
    var unknownFields: [UInt8] = []

    struct Round: ProtobufMessage {
        var floors: [WireFloor] = []
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 74: floors.append(try reader.message())
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            for value in floors { writer.tag(74); writer.message(value) }
        }
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 10: healthRound = try reader.message(_healthRound.take())
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if let value = _healthRound { writer.tag(10); writer.message(value) }
    }
}

struct WireSnapshotLevel: ProtobufMessage {
    private var _roster: WireSnapshotLevel.Part?
    var roster: WireSnapshotLevel.Part { get { _roster ?? WireSnapshotLevel.Part() } set { _roster = newValue } }
    var hasRoster: Bool { _roster != nil }
    var unknownFields: [UInt8] = []

    struct Part: ProtobufMessage {
        var requiredLevel: UInt32 = 0
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 168: requiredLevel = try reader.uint32()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if requiredLevel != 0 { writer.tag(168); writer.uint32(requiredLevel) }
        }
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 82: roster = try reader.message(_roster.take())
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if let value = _roster { writer.tag(82); writer.message(value) }
    }
}

struct WireHealthRound: ProtobufMessage {
    var clusterTimeMilliseconds: UInt64 = 0
    var wallTimeMilliseconds: Int64 = 0
    var ruleVersion: UInt32 = 0
    private var _settings: WireVerdictSettings?
    var settings: WireVerdictSettings { get { _settings ?? WireVerdictSettings() } set { _settings = newValue } }
    var hasSettings: Bool { _settings != nil }
    var samples: [WireHealthRound.MemberSample] = []
    var reports: [WireObserverReport] = []
    var decisions: [WireHealthRound.Decision] = []
    private var _unwatched: WireUnwatched?
    var unwatched: WireUnwatched { get { _unwatched ?? WireUnwatched() } set { _unwatched = newValue } }
    var hasUnwatched: Bool { _unwatched != nil }
    var floors: [WireFloor] = []
    private var _roster: WireRosterRound?
    var roster: WireRosterRound { get { _roster ?? WireRosterRound() } set { _roster = newValue } }
    var hasRoster: Bool { _roster != nil }
    var unplannedElections: UInt64 = 0
    private var _outages: WireOutageRound?
    var outages: WireOutageRound { get { _outages ?? WireOutageRound() } set { _outages = newValue } }
    var hasOutages: Bool { _outages != nil }
    var clockChange: UInt32 = 0
    private var _maintenanceDates: WireMaintenanceDates?
    var maintenanceDates: WireMaintenanceDates { get { _maintenanceDates ?? WireMaintenanceDates() } set { _maintenanceDates = newValue } }
    var hasMaintenanceDates: Bool { _maintenanceDates != nil }
    var uptime: [UInt8] = []
    var handovers: UInt64 = 0
    var unknownFields: [UInt8] = []

    struct MemberSample: ProtobufMessage {
        var member: UInt64 = 0
        private var _sample: WireHealthSample?
        var sample: WireHealthSample { get { _sample ?? WireHealthSample() } set { _sample = newValue } }
        var hasSample: Bool { _sample != nil }
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 9: member = try reader.fixed64()
                case 18: sample = try reader.message(_sample.take())
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if member != 0 { writer.tag(9); writer.fixed64(member) }
            if let value = _sample { writer.tag(18); writer.message(value) }
        }
    }

    struct Decision: ProtobufMessage {
        var member: UInt64 = 0
        var state: WireMemberState = WireMemberState(rawValue: 0)
        var downReason: WireDownReason = WireDownReason(rawValue: 0)
        var flapping: Bool = false
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 9: member = try reader.fixed64()
                case 16: state = try reader.enumeration()
                case 24: downReason = try reader.enumeration()
                case 32: flapping = try reader.bool()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if member != 0 { writer.tag(9); writer.fixed64(member) }
            if state != WireMemberState(rawValue: 0) { writer.tag(16); writer.enumeration(state) }
            if downReason != WireDownReason(rawValue: 0) { writer.tag(24); writer.enumeration(downReason) }
            if flapping != false { writer.tag(32); writer.bool(flapping) }
        }
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: clusterTimeMilliseconds = try reader.uint64()
            case 16: wallTimeMilliseconds = try reader.sint64()
            case 24: ruleVersion = try reader.uint32()
            case 34: settings = try reader.message(_settings.take())
            case 42: samples.append(try reader.message())
            case 50: reports.append(try reader.message())
            case 58: decisions.append(try reader.message())
            case 66: unwatched = try reader.message(_unwatched.take())
            case 74: floors.append(try reader.message())
            case 82: roster = try reader.message(_roster.take())
            case 88: unplannedElections = try reader.uint64()
            case 98: outages = try reader.message(_outages.take())
            case 104: clockChange = try reader.uint32()
            case 114: maintenanceDates = try reader.message(_maintenanceDates.take())
            case 322: uptime = try reader.bytes()
            case 328: handovers = try reader.uint64()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if clusterTimeMilliseconds != 0 { writer.tag(8); writer.uint64(clusterTimeMilliseconds) }
        if wallTimeMilliseconds != 0 { writer.tag(16); writer.sint64(wallTimeMilliseconds) }
        if ruleVersion != 0 { writer.tag(24); writer.uint32(ruleVersion) }
        if let value = _settings { writer.tag(34); writer.message(value) }
        for value in samples { writer.tag(42); writer.message(value) }
        for value in reports { writer.tag(50); writer.message(value) }
        for value in decisions { writer.tag(58); writer.message(value) }
        if let value = _unwatched { writer.tag(66); writer.message(value) }
        for value in floors { writer.tag(74); writer.message(value) }
        if let value = _roster { writer.tag(82); writer.message(value) }
        if unplannedElections != 0 { writer.tag(88); writer.uint64(unplannedElections) }
        if let value = _outages { writer.tag(98); writer.message(value) }
        if clockChange != 0 { writer.tag(104); writer.uint32(clockChange) }
        if let value = _maintenanceDates { writer.tag(114); writer.message(value) }
        if !uptime.isEmpty { writer.tag(322); writer.bytes(uptime) }
        if handovers != 0 { writer.tag(328); writer.uint64(handovers) }
    }
}

struct WireRosterRound: ProtobufMessage {
    private var _change: WireRosterChange?
    var change: WireRosterChange { get { _change ?? WireRosterChange() } set { _change = newValue } }
    var hasChange: Bool { _change != nil }
    private var _blind: Bool?
    var blind: Bool { get { _blind ?? false } set { _blind = newValue } }
    var hasBlind: Bool { _blind != nil }
    var fit: UInt32 = 0
    var targets: [UInt32] = []
    var problems: [UInt32] = []
    var places: [UInt8] = []
    var dataLost: [UInt32] = []
    var dataRegained: [UInt32] = []
    var requiredLevel: UInt32 = 0
    private var _reasons: WireReasons?
    var reasons: WireReasons { get { _reasons ?? WireReasons() } set { _reasons = newValue } }
    var hasReasons: Bool { _reasons != nil }
    private var _warnings: WireWarnings?
    var warnings: WireWarnings { get { _warnings ?? WireWarnings() } set { _warnings = newValue } }
    var hasWarnings: Bool { _warnings != nil }
    var abstaining: [UInt8] = []
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 10: change = try reader.message(_change.take())
            case 16: blind = try reader.bool()
            case 24: fit = try reader.uint32()
            case 32: targets.append(try reader.uint32())
            case 34: try reader.packed(&targets) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 40: problems.append(try reader.uint32())
            case 42: try reader.packed(&problems) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 50: places = try reader.bytes()
            case 56: dataLost.append(try reader.uint32())
            case 58: try reader.packed(&dataLost) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 64: dataRegained.append(try reader.uint32())
            case 66: try reader.packed(&dataRegained) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 72: requiredLevel = try reader.uint32()
            case 82: reasons = try reader.message(_reasons.take())
            case 90: warnings = try reader.message(_warnings.take())
            case 106: abstaining = try reader.bytes()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if let value = _change { writer.tag(10); writer.message(value) }
        if let value = _blind { writer.tag(16); writer.bool(value) }
        if fit != 0 { writer.tag(24); writer.uint32(fit) }
        if !targets.isEmpty { writer.tag(34); writer.packed(targets) { $0.uint32($1) } }
        if !problems.isEmpty { writer.tag(42); writer.packed(problems) { $0.uint32($1) } }
        if !places.isEmpty { writer.tag(50); writer.bytes(places) }
        if !dataLost.isEmpty { writer.tag(58); writer.packed(dataLost) { $0.uint32($1) } }
        if !dataRegained.isEmpty { writer.tag(66); writer.packed(dataRegained) { $0.uint32($1) } }
        if requiredLevel != 0 { writer.tag(72); writer.uint32(requiredLevel) }
        if let value = _reasons { writer.tag(82); writer.message(value) }
        if let value = _warnings { writer.tag(90); writer.message(value) }
        if !abstaining.isEmpty { writer.tag(106); writer.bytes(abstaining) }
    }
}

struct WireWarnings: ProtobufMessage {
    var targets: [UInt32] = []
    var kinds: [UInt8] = []
    var raisedMilliseconds: [UInt64] = []
    var probers: [UInt64] = []
    var troubles: [UInt8] = []
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: targets.append(try reader.uint32())
            case 10: try reader.packed(&targets) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 18: kinds = try reader.bytes()
            case 24: raisedMilliseconds.append(try reader.uint64())
            case 26: try reader.packed(&raisedMilliseconds) { reader throws(MalformedProtobuf) in try reader.uint64() }
            case 33: probers.append(try reader.fixed64())
            case 34: try reader.packed(&probers) { reader throws(MalformedProtobuf) in try reader.fixed64() }
            case 42: troubles = try reader.bytes()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if !targets.isEmpty { writer.tag(10); writer.packed(targets) { $0.uint32($1) } }
        if !kinds.isEmpty { writer.tag(18); writer.bytes(kinds) }
        if !raisedMilliseconds.isEmpty { writer.tag(26); writer.packed(raisedMilliseconds) { $0.uint64($1) } }
        if !probers.isEmpty { writer.tag(34); writer.packed(probers) { $0.fixed64($1) } }
        if !troubles.isEmpty { writer.tag(42); writer.bytes(troubles) }
    }
}

struct WireRosterChange: ProtobufMessage {
    var removed: [UInt32] = []
    var relabelled: [WireRosterChange.Relabelled] = []
    var added: [WireTarget] = []
    private var _list: WireRosterChange.ListMark?
    var list: WireRosterChange.ListMark { get { _list ?? WireRosterChange.ListMark() } set { _list = newValue } }
    var hasList: Bool { _list != nil }
    private var _file: WireRosterChange.FileMark?
    var file: WireRosterChange.FileMark { get { _file ?? WireRosterChange.FileMark() } set { _file = newValue } }
    var hasFile: Bool { _file != nil }
    var maintained: [WireRosterChange.Maintained] = []
    private var _addedTable: WireTargetTable?
    var addedTable: WireTargetTable { get { _addedTable ?? WireTargetTable() } set { _addedTable = newValue } }
    var hasAddedTable: Bool { _addedTable != nil }
    var updated: [UInt32] = []
    private var _updatedTable: WireTargetTable?
    var updatedTable: WireTargetTable { get { _updatedTable ?? WireTargetTable() } set { _updatedTable = newValue } }
    var hasUpdatedTable: Bool { _updatedTable != nil }
    var listings: [WireTargetListing] = []
    private var _source: WireTargetSource?
    var source: WireTargetSource { get { _source ?? WireTargetSource() } set { _source = newValue } }
    var hasSource: Bool { _source != nil }
    private var _droppedSource: String?
    var droppedSource: String { get { _droppedSource ?? "" } set { _droppedSource = newValue } }
    var hasDroppedSource: Bool { _droppedSource != nil }
    private var _schedule: WireMaintenanceSchedule?
    var schedule: WireMaintenanceSchedule { get { _schedule ?? WireMaintenanceSchedule() } set { _schedule = newValue } }
    var hasSchedule: Bool { _schedule != nil }
    private var _notices: WireNotices?
    var notices: WireNotices { get { _notices ?? WireNotices() } set { _notices = newValue } }
    var hasNotices: Bool { _notices != nil }
    var heirs: [UInt32] = []
    var predecessors: [UInt32] = []
    var paired: Bool = false
    var unknownFields: [UInt8] = []

    struct Relabelled: ProtobufMessage {
        var target: UInt32 = 0
        var labels: [WireTarget.Label] = []
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 8: target = try reader.uint32()
                case 18: labels.append(try reader.message())
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if target != 0 { writer.tag(8); writer.uint32(target) }
            for value in labels { writer.tag(18); writer.message(value) }
        }
    }

    struct ListMark: ProtobufMessage {
        var digest: UInt64 = 0
        var source: String = ""
        var byHand: Bool = false
        var wallTimeMilliseconds: Int64 = 0
        var sha256: [UInt8] = []
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 9: digest = try reader.fixed64()
                case 18: source = try reader.string()
                case 24: byHand = try reader.bool()
                case 32: wallTimeMilliseconds = try reader.sint64()
                case 42: sha256 = try reader.bytes()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if digest != 0 { writer.tag(9); writer.fixed64(digest) }
            if !source.isEmpty { writer.tag(18); writer.string(source) }
            if byHand != false { writer.tag(24); writer.bool(byHand) }
            if wallTimeMilliseconds != 0 { writer.tag(32); writer.sint64(wallTimeMilliseconds) }
            if !sha256.isEmpty { writer.tag(42); writer.bytes(sha256) }
        }
    }

    struct FileMark: ProtobufMessage {
        var node: UInt64 = 0
        var digest: UInt64 = 0
        var sha256: [UInt8] = []
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 9: node = try reader.fixed64()
                case 17: digest = try reader.fixed64()
                case 26: sha256 = try reader.bytes()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if node != 0 { writer.tag(9); writer.fixed64(node) }
            if digest != 0 { writer.tag(17); writer.fixed64(digest) }
            if !sha256.isEmpty { writer.tag(26); writer.bytes(sha256) }
        }
    }

    struct Maintained: ProtobufMessage {
        var target: UInt32 = 0
        private var _maintenance: WireMembership.Maintenance?
        var maintenance: WireMembership.Maintenance { get { _maintenance ?? WireMembership.Maintenance() } set { _maintenance = newValue } }
        var hasMaintenance: Bool { _maintenance != nil }
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 8: target = try reader.uint32()
                case 18: maintenance = try reader.message(_maintenance.take())
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if target != 0 { writer.tag(8); writer.uint32(target) }
            if let value = _maintenance { writer.tag(18); writer.message(value) }
        }
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: removed.append(try reader.uint32())
            case 10: try reader.packed(&removed) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 18: relabelled.append(try reader.message())
            case 26: added.append(try reader.message())
            case 34: list = try reader.message(_list.take())
            case 42: file = try reader.message(_file.take())
            case 50: maintained.append(try reader.message())
            case 58: addedTable = try reader.message(_addedTable.take())
            case 64: updated.append(try reader.uint32())
            case 66: try reader.packed(&updated) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 74: updatedTable = try reader.message(_updatedTable.take())
            case 82: listings.append(try reader.message())
            case 90: source = try reader.message(_source.take())
            case 98: droppedSource = try reader.string()
            case 106: schedule = try reader.message(_schedule.take())
            case 114: notices = try reader.message(_notices.take())
            case 120: heirs.append(try reader.uint32())
            case 122: try reader.packed(&heirs) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 128: predecessors.append(try reader.uint32())
            case 130: try reader.packed(&predecessors) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 136: paired = try reader.bool()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if !removed.isEmpty { writer.tag(10); writer.packed(removed) { $0.uint32($1) } }
        for value in relabelled { writer.tag(18); writer.message(value) }
        for value in added { writer.tag(26); writer.message(value) }
        if let value = _list { writer.tag(34); writer.message(value) }
        if let value = _file { writer.tag(42); writer.message(value) }
        for value in maintained { writer.tag(50); writer.message(value) }
        if let value = _addedTable { writer.tag(58); writer.message(value) }
        if !updated.isEmpty { writer.tag(66); writer.packed(updated) { $0.uint32($1) } }
        if let value = _updatedTable { writer.tag(74); writer.message(value) }
        for value in listings { writer.tag(82); writer.message(value) }
        if let value = _source { writer.tag(90); writer.message(value) }
        if let value = _droppedSource { writer.tag(98); writer.string(value) }
        if let value = _schedule { writer.tag(106); writer.message(value) }
        if let value = _notices { writer.tag(114); writer.message(value) }
        if !heirs.isEmpty { writer.tag(122); writer.packed(heirs) { $0.uint32($1) } }
        if !predecessors.isEmpty { writer.tag(130); writer.packed(predecessors) { $0.uint32($1) } }
        if paired != false { writer.tag(136); writer.bool(paired) }
    }
}

struct WireRoster: ProtobufMessage {
    var ids: [UInt32] = []
    var targets: [WireTarget] = []
    var states: [UInt8] = []
    var problems: [UInt32] = []
    var sinceMilliseconds: [UInt64] = []
    var sinceWallMilliseconds: [Int64] = []
    var timesUp: [UInt32] = []
    var timesDown: [UInt32] = []
    var changeWeights: [UInt32] = []
    var changedMilliseconds: [UInt64] = []
    var lastID: UInt32 = 0
    private var _list: WireRosterChange.ListMark?
    var list: WireRosterChange.ListMark { get { _list ?? WireRosterChange.ListMark() } set { _list = newValue } }
    var hasList: Bool { _list != nil }
    var files: [WireRosterChange.FileMark] = []
    var maintained: [WireRosterChange.Maintained] = []
    var blind: Bool = false
    var events: [WireRoster.Event] = []
    var revision: UInt64 = 0
    var chain: UInt64 = 0
    var incidentOffsetsMilliseconds: [Int64] = []
    var withoutData: [UInt32] = []
    var requiredLevel: UInt32 = 0
    private var _table: WireTargetTable?
    var table: WireTargetTable { get { _table ?? WireTargetTable() } set { _table = newValue } }
    var hasTable: Bool { _table != nil }
    private var _reasons: WireReasons?
    var reasons: WireReasons { get { _reasons ?? WireReasons() } set { _reasons = newValue } }
    var hasReasons: Bool { _reasons != nil }
    var sources: [WireTargetSource] = []
    var listings: [WireTargetListing] = []
    private var _warnings: WireWarnings?
    var warnings: WireWarnings { get { _warnings ?? WireWarnings() } set { _warnings = newValue } }
    var hasWarnings: Bool { _warnings != nil }
    private var _schedule: WireMaintenanceSchedule?
    var schedule: WireMaintenanceSchedule { get { _schedule ?? WireMaintenanceSchedule() } set { _schedule = newValue } }
    var hasSchedule: Bool { _schedule != nil }
    private var _notices: WireNotices?
    var notices: WireNotices { get { _notices ?? WireNotices() } set { _notices = newValue } }
    var hasNotices: Bool { _notices != nil }
    var descents: [WireRoster.Descent] = []
    var unknownFields: [UInt8] = []

    struct EventKind: ProtobufEnum {
        let rawValue: Int
        static let unspecified: Self = Self(rawValue: 0)
        static let up: Self = Self(rawValue: 1)
        static let down: Self = Self(rawValue: 2)
        static let blind: Self = Self(rawValue: 3)
        static let sighted: Self = Self(rawValue: 4)
        static let list: Self = Self(rawValue: 5)
    }

    struct Descent: ProtobufMessage {
        var target: UInt32 = 0
        var origin: UInt64 = 0
        var predecessor: UInt32 = 0
        var twin: UInt32 = 0
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 8: target = try reader.uint32()
                case 17: origin = try reader.fixed64()
                case 24: predecessor = try reader.uint32()
                case 32: twin = try reader.uint32()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if target != 0 { writer.tag(8); writer.uint32(target) }
            if origin != 0 { writer.tag(17); writer.fixed64(origin) }
            if predecessor != 0 { writer.tag(24); writer.uint32(predecessor) }
            if twin != 0 { writer.tag(32); writer.uint32(twin) }
        }
    }

    struct Event: ProtobufMessage {
        var kind: WireRoster.EventKind = WireRoster.EventKind(rawValue: 0)
        var count: UInt32 = 0
        var names: [String] = []
        var labels: [WireTarget.Label] = []
        var problem: UInt32 = 0
        var clusterTimeMilliseconds: UInt64 = 0
        var wallTimeMilliseconds: Int64 = 0
        var reason: String = ""
        var causes: [WireRoster.Cause] = []
        var removed: UInt32 = 0
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 8: kind = try reader.enumeration()
                case 16: count = try reader.uint32()
                case 26: names.append(try reader.string())
                case 34: labels.append(try reader.message())
                case 40: problem = try reader.uint32()
                case 48: clusterTimeMilliseconds = try reader.uint64()
                case 56: wallTimeMilliseconds = try reader.sint64()
                case 66: reason = try reader.string()
                case 74: causes.append(try reader.message())
                case 80: removed = try reader.uint32()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if kind != WireRoster.EventKind(rawValue: 0) { writer.tag(8); writer.enumeration(kind) }
            if count != 0 { writer.tag(16); writer.uint32(count) }
            for value in names { writer.tag(26); writer.string(value) }
            for value in labels { writer.tag(34); writer.message(value) }
            if problem != 0 { writer.tag(40); writer.uint32(problem) }
            if clusterTimeMilliseconds != 0 { writer.tag(48); writer.uint64(clusterTimeMilliseconds) }
            if wallTimeMilliseconds != 0 { writer.tag(56); writer.sint64(wallTimeMilliseconds) }
            if !reason.isEmpty { writer.tag(66); writer.string(reason) }
            for value in causes { writer.tag(74); writer.message(value) }
            if removed != 0 { writer.tag(80); writer.uint32(removed) }
        }
    }

    struct Cause: ProtobufMessage {
        var reason: String = ""
        var count: UInt32 = 0
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 10: reason = try reader.string()
                case 16: count = try reader.uint32()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if !reason.isEmpty { writer.tag(10); writer.string(reason) }
            if count != 0 { writer.tag(16); writer.uint32(count) }
        }
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: ids.append(try reader.uint32())
            case 10: try reader.packed(&ids) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 18: targets.append(try reader.message())
            case 26: states = try reader.bytes()
            case 32: problems.append(try reader.uint32())
            case 34: try reader.packed(&problems) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 40: sinceMilliseconds.append(try reader.uint64())
            case 42: try reader.packed(&sinceMilliseconds) { reader throws(MalformedProtobuf) in try reader.uint64() }
            case 48: sinceWallMilliseconds.append(try reader.sint64())
            case 50: try reader.packed(&sinceWallMilliseconds) { reader throws(MalformedProtobuf) in try reader.sint64() }
            case 56: timesUp.append(try reader.uint32())
            case 58: try reader.packed(&timesUp) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 64: timesDown.append(try reader.uint32())
            case 66: try reader.packed(&timesDown) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 72: changeWeights.append(try reader.uint32())
            case 74: try reader.packed(&changeWeights) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 80: changedMilliseconds.append(try reader.uint64())
            case 82: try reader.packed(&changedMilliseconds) { reader throws(MalformedProtobuf) in try reader.uint64() }
            case 88: lastID = try reader.uint32()
            case 98: list = try reader.message(_list.take())
            case 106: files.append(try reader.message())
            case 114: maintained.append(try reader.message())
            case 120: blind = try reader.bool()
            case 130: events.append(try reader.message())
            case 136: revision = try reader.uint64()
            case 145: chain = try reader.fixed64()
            case 152: incidentOffsetsMilliseconds.append(try reader.sint64())
            case 154: try reader.packed(&incidentOffsetsMilliseconds) { reader throws(MalformedProtobuf) in try reader.sint64() }
            case 160: withoutData.append(try reader.uint32())
            case 162: try reader.packed(&withoutData) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 168: requiredLevel = try reader.uint32()
            case 178: table = try reader.message(_table.take())
            case 186: reasons = try reader.message(_reasons.take())
            case 194: sources.append(try reader.message())
            case 202: listings.append(try reader.message())
            case 210: warnings = try reader.message(_warnings.take())
            case 218: schedule = try reader.message(_schedule.take())
            case 226: notices = try reader.message(_notices.take())
            case 234: descents.append(try reader.message())
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if !ids.isEmpty { writer.tag(10); writer.packed(ids) { $0.uint32($1) } }
        for value in targets { writer.tag(18); writer.message(value) }
        if !states.isEmpty { writer.tag(26); writer.bytes(states) }
        if !problems.isEmpty { writer.tag(34); writer.packed(problems) { $0.uint32($1) } }
        if !sinceMilliseconds.isEmpty { writer.tag(42); writer.packed(sinceMilliseconds) { $0.uint64($1) } }
        if !sinceWallMilliseconds.isEmpty { writer.tag(50); writer.packed(sinceWallMilliseconds) { $0.sint64($1) } }
        if !timesUp.isEmpty { writer.tag(58); writer.packed(timesUp) { $0.uint32($1) } }
        if !timesDown.isEmpty { writer.tag(66); writer.packed(timesDown) { $0.uint32($1) } }
        if !changeWeights.isEmpty { writer.tag(74); writer.packed(changeWeights) { $0.uint32($1) } }
        if !changedMilliseconds.isEmpty { writer.tag(82); writer.packed(changedMilliseconds) { $0.uint64($1) } }
        if lastID != 0 { writer.tag(88); writer.uint32(lastID) }
        if let value = _list { writer.tag(98); writer.message(value) }
        for value in files { writer.tag(106); writer.message(value) }
        for value in maintained { writer.tag(114); writer.message(value) }
        if blind != false { writer.tag(120); writer.bool(blind) }
        for value in events { writer.tag(130); writer.message(value) }
        if revision != 0 { writer.tag(136); writer.uint64(revision) }
        if chain != 0 { writer.tag(145); writer.fixed64(chain) }
        if !incidentOffsetsMilliseconds.isEmpty { writer.tag(154); writer.packed(incidentOffsetsMilliseconds) { $0.sint64($1) } }
        if !withoutData.isEmpty { writer.tag(162); writer.packed(withoutData) { $0.uint32($1) } }
        if requiredLevel != 0 { writer.tag(168); writer.uint32(requiredLevel) }
        if let value = _table { writer.tag(178); writer.message(value) }
        if let value = _reasons { writer.tag(186); writer.message(value) }
        for value in sources { writer.tag(194); writer.message(value) }
        for value in listings { writer.tag(202); writer.message(value) }
        if let value = _warnings { writer.tag(210); writer.message(value) }
        if let value = _schedule { writer.tag(218); writer.message(value) }
        if let value = _notices { writer.tag(226); writer.message(value) }
        for value in descents { writer.tag(234); writer.message(value) }
    }
}

struct WireTargetReport: ProtobufMessage {
    var observer: UInt64 = 0
    var fit: Bool = false
    var knownThrough: UInt32 = 0
    var targets: [UInt32] = []
    var stages: [UInt8] = []
    var problems: [UInt32] = []
    var silenceTenths: [UInt32] = []
    var provisional: Bool = false
    private var _reasons: WireReasons?
    var reasons: WireReasons { get { _reasons ?? WireReasons() } set { _reasons = newValue } }
    var hasReasons: Bool { _reasons != nil }
    var slow: [UInt32] = []
    private var _timing: WireTargetReport.Timing?
    var timing: WireTargetReport.Timing { get { _timing ?? WireTargetReport.Timing() } set { _timing = newValue } }
    var hasTiming: Bool { _timing != nil }
    private var _opinions: WireTargetReport.Opinions?
    var opinions: WireTargetReport.Opinions { get { _opinions ?? WireTargetReport.Opinions() } set { _opinions = newValue } }
    var hasOpinions: Bool { _opinions != nil }
    var overloaded: Bool = false
    var skippedSteps: [UInt32] = []
    var recovering: [UInt32] = []
    var recoveryTenths: [Int64] = []
    var fromMaintenance: [UInt32] = []
    var neverResponded: [UInt32] = []
    var answered: [UInt32] = []
    var askedMilliseconds: [UInt64] = []
    var unknownFields: [UInt8] = []

    struct Opinions: ProtobufMessage {
        var targets: [UInt32] = []
        var raises: [UInt8] = []
        var clears: [UInt8] = []
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 8: targets.append(try reader.uint32())
                case 10: try reader.packed(&targets) { reader throws(MalformedProtobuf) in try reader.uint32() }
                case 18: raises = try reader.bytes()
                case 26: clears = try reader.bytes()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if !targets.isEmpty { writer.tag(10); writer.packed(targets) { $0.uint32($1) } }
            if !raises.isEmpty { writer.tag(18); writer.bytes(raises) }
            if !clears.isEmpty { writer.tag(26); writer.bytes(clears) }
        }
    }

    struct Timing: ProtobufMessage {
        var intervalMilliseconds: UInt32 = 0
        var timeoutMilliseconds: UInt32 = 0
        var modules: [String] = []
        var moduleTimeoutMilliseconds: [UInt32] = []
        var urlIntervalMilliseconds: UInt32 = 0
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 8: intervalMilliseconds = try reader.uint32()
                case 16: timeoutMilliseconds = try reader.uint32()
                case 26: modules.append(try reader.string())
                case 32: moduleTimeoutMilliseconds.append(try reader.uint32())
                case 34: try reader.packed(&moduleTimeoutMilliseconds) { reader throws(MalformedProtobuf) in try reader.uint32() }
                case 40: urlIntervalMilliseconds = try reader.uint32()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if intervalMilliseconds != 0 { writer.tag(8); writer.uint32(intervalMilliseconds) }
            if timeoutMilliseconds != 0 { writer.tag(16); writer.uint32(timeoutMilliseconds) }
            for value in modules { writer.tag(26); writer.string(value) }
            if !moduleTimeoutMilliseconds.isEmpty { writer.tag(34); writer.packed(moduleTimeoutMilliseconds) { $0.uint32($1) } }
            if urlIntervalMilliseconds != 0 { writer.tag(40); writer.uint32(urlIntervalMilliseconds) }
        }
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 9: observer = try reader.fixed64()
            case 16: fit = try reader.bool()
            case 24: knownThrough = try reader.uint32()
            case 32: targets.append(try reader.uint32())
            case 34: try reader.packed(&targets) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 42: stages = try reader.bytes()
            case 48: problems.append(try reader.uint32())
            case 50: try reader.packed(&problems) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 56: silenceTenths.append(try reader.uint32())
            case 58: try reader.packed(&silenceTenths) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 64: provisional = try reader.bool()
            case 74: reasons = try reader.message(_reasons.take())
            case 80: slow.append(try reader.uint32())
            case 82: try reader.packed(&slow) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 90: timing = try reader.message(_timing.take())
            case 98: opinions = try reader.message(_opinions.take())
            case 104: overloaded = try reader.bool()
            case 112: skippedSteps.append(try reader.uint32())
            case 114: try reader.packed(&skippedSteps) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 120: recovering.append(try reader.uint32())
            case 122: try reader.packed(&recovering) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 128: recoveryTenths.append(try reader.sint64())
            case 130: try reader.packed(&recoveryTenths) { reader throws(MalformedProtobuf) in try reader.sint64() }
            case 136: fromMaintenance.append(try reader.uint32())
            case 138: try reader.packed(&fromMaintenance) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 144: neverResponded.append(try reader.uint32())
            case 146: try reader.packed(&neverResponded) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 152: answered.append(try reader.uint32())
            case 154: try reader.packed(&answered) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 160: askedMilliseconds.append(try reader.uint64())
            case 162: try reader.packed(&askedMilliseconds) { reader throws(MalformedProtobuf) in try reader.uint64() }
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if observer != 0 { writer.tag(9); writer.fixed64(observer) }
        if fit != false { writer.tag(16); writer.bool(fit) }
        if knownThrough != 0 { writer.tag(24); writer.uint32(knownThrough) }
        if !targets.isEmpty { writer.tag(34); writer.packed(targets) { $0.uint32($1) } }
        if !stages.isEmpty { writer.tag(42); writer.bytes(stages) }
        if !problems.isEmpty { writer.tag(50); writer.packed(problems) { $0.uint32($1) } }
        if !silenceTenths.isEmpty { writer.tag(58); writer.packed(silenceTenths) { $0.uint32($1) } }
        if provisional != false { writer.tag(64); writer.bool(provisional) }
        if let value = _reasons { writer.tag(74); writer.message(value) }
        if !slow.isEmpty { writer.tag(82); writer.packed(slow) { $0.uint32($1) } }
        if let value = _timing { writer.tag(90); writer.message(value) }
        if let value = _opinions { writer.tag(98); writer.message(value) }
        if overloaded != false { writer.tag(104); writer.bool(overloaded) }
        if !skippedSteps.isEmpty { writer.tag(114); writer.packed(skippedSteps) { $0.uint32($1) } }
        if !recovering.isEmpty { writer.tag(122); writer.packed(recovering) { $0.uint32($1) } }
        if !recoveryTenths.isEmpty { writer.tag(130); writer.packed(recoveryTenths) { $0.sint64($1) } }
        if !fromMaintenance.isEmpty { writer.tag(138); writer.packed(fromMaintenance) { $0.uint32($1) } }
        if !neverResponded.isEmpty { writer.tag(146); writer.packed(neverResponded) { $0.uint32($1) } }
        if !answered.isEmpty { writer.tag(154); writer.packed(answered) { $0.uint32($1) } }
        if !askedMilliseconds.isEmpty { writer.tag(162); writer.packed(askedMilliseconds) { $0.uint64($1) } }
    }
}

struct WireUnwatched: ProtobufMessage {
    var fromMilliseconds: Int64 = 0
    var toMilliseconds: Int64 = 0
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: fromMilliseconds = try reader.sint64()
            case 16: toMilliseconds = try reader.sint64()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if fromMilliseconds != 0 { writer.tag(8); writer.sint64(fromMilliseconds) }
        if toMilliseconds != 0 { writer.tag(16); writer.sint64(toMilliseconds) }
    }
}

struct WireVerdictSettings: ProtobufMessage {
    var upAfterMilliseconds: UInt32 = 0
    var flapLimit: UInt32 = 0
    var flapWindowMilliseconds: UInt32 = 0
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: upAfterMilliseconds = try reader.uint32()
            case 16: flapLimit = try reader.uint32()
            case 24: flapWindowMilliseconds = try reader.uint32()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if upAfterMilliseconds != 0 { writer.tag(8); writer.uint32(upAfterMilliseconds) }
        if flapLimit != 0 { writer.tag(16); writer.uint32(flapLimit) }
        if flapWindowMilliseconds != 0 { writer.tag(24); writer.uint32(flapWindowMilliseconds) }
    }
}

struct WireHealthAttachment: ProtobufMessage {
    private var _sample: WireHealthSample?
    var sample: WireHealthSample { get { _sample ?? WireHealthSample() } set { _sample = newValue } }
    var hasSample: Bool { _sample != nil }
    private var _report: WireObserverReport?
    var report: WireObserverReport { get { _report ?? WireObserverReport() } set { _report = newValue } }
    var hasReport: Bool { _report != nil }
    private var _digest: WireViewDigest?
    var digest: WireViewDigest { get { _digest ?? WireViewDigest() } set { _digest = newValue } }
    var hasDigest: Bool { _digest != nil }
    private var _targets: WireTargetReport?
    var targets: WireTargetReport { get { _targets ?? WireTargetReport() } set { _targets = newValue } }
    var hasTargets: Bool { _targets != nil }
    private var _uploader: UInt64?
    var uploader: UInt64 { get { _uploader ?? 0 } set { _uploader = newValue } }
    var hasUploader: Bool { _uploader != nil }
    private var _clock: WireClockReport?
    var clock: WireClockReport { get { _clock ?? WireClockReport() } set { _clock = newValue } }
    var hasClock: Bool { _clock != nil }
    private var _history: WireHistoryMessage?
    var history: WireHistoryMessage { get { _history ?? WireHistoryMessage() } set { _history = newValue } }
    var hasHistory: Bool { _history != nil }
    private var _tolerance: WireFailureTolerance?
    var tolerance: WireFailureTolerance { get { _tolerance ?? WireFailureTolerance() } set { _tolerance = newValue } }
    var hasTolerance: Bool { _tolerance != nil }
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 10: sample = try reader.message(_sample.take())
            case 18: report = try reader.message(_report.take())
            case 26: digest = try reader.message(_digest.take())
            case 34: targets = try reader.message(_targets.take())
            case 41: uploader = try reader.fixed64()
            case 50: clock = try reader.message(_clock.take())
            case 330: history = try reader.message(_history.take())
            case 338: tolerance = try reader.message(_tolerance.take())
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if let value = _sample { writer.tag(10); writer.message(value) }
        if let value = _report { writer.tag(18); writer.message(value) }
        if let value = _digest { writer.tag(26); writer.message(value) }
        if let value = _targets { writer.tag(34); writer.message(value) }
        if let value = _uploader { writer.tag(41); writer.fixed64(value) }
        if let value = _clock { writer.tag(50); writer.message(value) }
        if let value = _history { writer.tag(330); writer.message(value) }
        if let value = _tolerance { writer.tag(338); writer.message(value) }
    }
}

struct WireClockReport: ProtobufMessage {
    var ownMilliseconds: Int64 = 0
    private var _agreedMilliseconds: Int64?
    var agreedMilliseconds: Int64 { get { _agreedMilliseconds ?? 0 } set { _agreedMilliseconds = newValue } }
    var hasAgreedMilliseconds: Bool { _agreedMilliseconds != nil }
    var isGuess: Bool = false
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: ownMilliseconds = try reader.sint64()
            case 16: agreedMilliseconds = try reader.sint64()
            case 24: isGuess = try reader.bool()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if ownMilliseconds != 0 { writer.tag(8); writer.sint64(ownMilliseconds) }
        if let value = _agreedMilliseconds { writer.tag(16); writer.sint64(value) }
        if isGuess != false { writer.tag(24); writer.bool(isGuess) }
    }
}

struct WireFailureTolerance: ProtobufMessage {
    var ofQuorum: UInt32 = 0
    private var _ofTargets: UInt32?
    var ofTargets: UInt32 { get { _ofTargets ?? 0 } set { _ofTargets = newValue } }
    var hasOfTargets: Bool { _ofTargets != nil }
    var dependentTargets: UInt32 = 0
    var indispensable: [UInt64] = []
    private var _faults: WireFailureTolerance.Faults?
    var faults: WireFailureTolerance.Faults { get { _faults ?? WireFailureTolerance.Faults() } set { _faults = newValue } }
    var hasFaults: Bool { _faults != nil }
    var examples: [UInt32] = []
    var lacking: [UInt64] = []
    var unknownFields: [UInt8] = []

    struct Faults: ProtobufMessage {
        var lagging: [UInt64] = []
        var lowerEnds: [UInt64] = []
        var higherEnds: [UInt64] = []
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 9: lagging.append(try reader.fixed64())
                case 10: try reader.packed(&lagging) { reader throws(MalformedProtobuf) in try reader.fixed64() }
                case 17: lowerEnds.append(try reader.fixed64())
                case 18: try reader.packed(&lowerEnds) { reader throws(MalformedProtobuf) in try reader.fixed64() }
                case 25: higherEnds.append(try reader.fixed64())
                case 26: try reader.packed(&higherEnds) { reader throws(MalformedProtobuf) in try reader.fixed64() }
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if !lagging.isEmpty { writer.tag(10); writer.packed(lagging) { $0.fixed64($1) } }
            if !lowerEnds.isEmpty { writer.tag(18); writer.packed(lowerEnds) { $0.fixed64($1) } }
            if !higherEnds.isEmpty { writer.tag(26); writer.packed(higherEnds) { $0.fixed64($1) } }
        }
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: ofQuorum = try reader.uint32()
            case 16: ofTargets = try reader.uint32()
            case 24: dependentTargets = try reader.uint32()
            case 33: indispensable.append(try reader.fixed64())
            case 34: try reader.packed(&indispensable) { reader throws(MalformedProtobuf) in try reader.fixed64() }
            case 42: faults = try reader.message(_faults.take())
            case 48: examples.append(try reader.uint32())
            case 50: try reader.packed(&examples) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 57: lacking.append(try reader.fixed64())
            case 58: try reader.packed(&lacking) { reader throws(MalformedProtobuf) in try reader.fixed64() }
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if ofQuorum != 0 { writer.tag(8); writer.uint32(ofQuorum) }
        if let value = _ofTargets { writer.tag(16); writer.uint32(value) }
        if dependentTargets != 0 { writer.tag(24); writer.uint32(dependentTargets) }
        if !indispensable.isEmpty { writer.tag(34); writer.packed(indispensable) { $0.fixed64($1) } }
        if let value = _faults { writer.tag(42); writer.message(value) }
        if !examples.isEmpty { writer.tag(50); writer.packed(examples) { $0.uint32($1) } }
        if !lacking.isEmpty { writer.tag(58); writer.packed(lacking) { $0.fixed64($1) } }
    }
}

struct WireHistoryMessage: ProtobufMessage {
    var index: UInt64 = 0
    var coverage: UInt64 = 0
    private var _request: WireHistoryMessage.Request?
    var request: WireHistoryMessage.Request { get { _request ?? WireHistoryMessage.Request() } set { _request = newValue } }
    var hasRequest: Bool { _request != nil }
    private var _part: WireHistoryMessage.Part?
    var part: WireHistoryMessage.Part { get { _part ?? WireHistoryMessage.Part() } set { _part = newValue } }
    var hasPart: Bool { _part != nil }
    var unknownFields: [UInt8] = []

    struct Request: ProtobufMessage {
        var earliestIndex: UInt64 = 0
        var offset: UInt32 = 0
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 8: earliestIndex = try reader.uint64()
                case 16: offset = try reader.uint32()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if earliestIndex != 0 { writer.tag(8); writer.uint64(earliestIndex) }
            if offset != 0 { writer.tag(16); writer.uint32(offset) }
        }
    }

    struct Part: ProtobufMessage {
        var index: UInt64 = 0
        var offset: UInt32 = 0
        var last: Bool = false
        var content: [UInt8] = []
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 8: index = try reader.uint64()
                case 16: offset = try reader.uint32()
                case 24: last = try reader.bool()
                case 34: content = try reader.bytes()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if index != 0 { writer.tag(8); writer.uint64(index) }
            if offset != 0 { writer.tag(16); writer.uint32(offset) }
            if last != false { writer.tag(24); writer.bool(last) }
            if !content.isEmpty { writer.tag(34); writer.bytes(content) }
        }
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: index = try reader.uint64()
            case 16: coverage = try reader.uint64()
            case 26: request = try reader.message(_request.take())
            case 34: part = try reader.message(_part.take())
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if index != 0 { writer.tag(8); writer.uint64(index) }
        if coverage != 0 { writer.tag(16); writer.uint64(coverage) }
        if let value = _request { writer.tag(26); writer.message(value) }
        if let value = _part { writer.tag(34); writer.message(value) }
    }
}

struct WireViewDigest: ProtobufMessage {
    var index: UInt64 = 0
    var format: UInt32 = 0
    var value: UInt64 = 0
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: index = try reader.uint64()
            case 16: format = try reader.uint32()
            case 25: value = try reader.fixed64()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if index != 0 { writer.tag(8); writer.uint64(index) }
        if format != 0 { writer.tag(16); writer.uint32(format) }
        if value != 0 { writer.tag(25); writer.fixed64(value) }
    }
}

struct WireViewSnapshot: ProtobufMessage {
    private var _membership: WireMembership?
    var membership: WireMembership { get { _membership ?? WireMembership() } set { _membership = newValue } }
    var hasMembership: Bool { _membership != nil }
    var rows: [WireViewSnapshot.Row] = []
    private var _clusterTimeMilliseconds: UInt64?
    var clusterTimeMilliseconds: UInt64 { get { _clusterTimeMilliseconds ?? 0 } set { _clusterTimeMilliseconds = newValue } }
    var hasClusterTimeMilliseconds: Bool { _clusterTimeMilliseconds != nil }
    private var _wallTimeMilliseconds: Int64?
    var wallTimeMilliseconds: Int64 { get { _wallTimeMilliseconds ?? 0 } set { _wallTimeMilliseconds = newValue } }
    var hasWallTimeMilliseconds: Bool { _wallTimeMilliseconds != nil }
    var transitions: [WireViewSnapshot.StoredTransition] = []
    var links: [WireObserverReport] = []
    var unwatched: [WireUnwatched] = []
    var unwatchedMilliseconds: UInt64 = 0
    var floors: [WireFloor] = []
    private var _roster: WireRoster?
    var roster: WireRoster { get { _roster ?? WireRoster() } set { _roster = newValue } }
    var hasRoster: Bool { _roster != nil }
    var unplannedElections: UInt64 = 0
    var uncertainGaps: [UInt8] = []
    private var _maintenanceDates: WireMaintenanceDates?
    var maintenanceDates: WireMaintenanceDates { get { _maintenanceDates ?? WireMaintenanceDates() } set { _maintenanceDates = newValue } }
    var hasMaintenanceDates: Bool { _maintenanceDates != nil }
    var uptime: [UInt8] = []
    var departedUptime: [UInt8] = []
    var handovers: UInt64 = 0
    var outageDetails: [UInt8] = []
    var unknownFields: [UInt8] = []

    struct Row: ProtobufMessage {
        var member: UInt64 = 0
        var state: WireMemberState = WireMemberState(rawValue: 0)
        private var _isUp: Bool?
        var isUp: Bool { get { _isUp ?? false } set { _isUp = newValue } }
        var hasIsUp: Bool { _isUp != nil }
        var downReason: WireDownReason = WireDownReason(rawValue: 0)
        var sinceMilliseconds: UInt64 = 0
        var sinceWallMilliseconds: Int64 = 0
        var transitionsTo: [UInt64] = []
        var flapping: Bool = false
        var recentChangesMilliseconds: [UInt64] = []
        private var _reachableSinceMilliseconds: UInt64?
        var reachableSinceMilliseconds: UInt64 { get { _reachableSinceMilliseconds ?? 0 } set { _reachableSinceMilliseconds = newValue } }
        var hasReachableSinceMilliseconds: Bool { _reachableSinceMilliseconds != nil }
        var observersReaching: UInt32 = 0
        private var _sample: WireHealthSample?
        var sample: WireHealthSample { get { _sample ?? WireHealthSample() } set { _sample = newValue } }
        var hasSample: Bool { _sample != nil }
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 9: member = try reader.fixed64()
                case 16: state = try reader.enumeration()
                case 24: isUp = try reader.bool()
                case 32: downReason = try reader.enumeration()
                case 40: sinceMilliseconds = try reader.uint64()
                case 48: sinceWallMilliseconds = try reader.sint64()
                case 56: transitionsTo.append(try reader.uint64())
                case 58: try reader.packed(&transitionsTo) { reader throws(MalformedProtobuf) in try reader.uint64() }
                case 64: flapping = try reader.bool()
                case 72: recentChangesMilliseconds.append(try reader.uint64())
                case 74: try reader.packed(&recentChangesMilliseconds) { reader throws(MalformedProtobuf) in try reader.uint64() }
                case 80: reachableSinceMilliseconds = try reader.uint64()
                case 88: observersReaching = try reader.uint32()
                case 98: sample = try reader.message(_sample.take())
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if member != 0 { writer.tag(9); writer.fixed64(member) }
            if state != WireMemberState(rawValue: 0) { writer.tag(16); writer.enumeration(state) }
            if let value = _isUp { writer.tag(24); writer.bool(value) }
            if downReason != WireDownReason(rawValue: 0) { writer.tag(32); writer.enumeration(downReason) }
            if sinceMilliseconds != 0 { writer.tag(40); writer.uint64(sinceMilliseconds) }
            if sinceWallMilliseconds != 0 { writer.tag(48); writer.sint64(sinceWallMilliseconds) }
            if !transitionsTo.isEmpty { writer.tag(58); writer.packed(transitionsTo) { $0.uint64($1) } }
            if flapping != false { writer.tag(64); writer.bool(flapping) }
            if !recentChangesMilliseconds.isEmpty { writer.tag(74); writer.packed(recentChangesMilliseconds) { $0.uint64($1) } }
            if let value = _reachableSinceMilliseconds { writer.tag(80); writer.uint64(value) }
            if observersReaching != 0 { writer.tag(88); writer.uint32(observersReaching) }
            if let value = _sample { writer.tag(98); writer.message(value) }
        }
    }

    struct StoredTransition: ProtobufMessage {
        var member: UInt64 = 0
        var name: String = ""
        var from: WireMemberState = WireMemberState(rawValue: 0)
        var to: WireMemberState = WireMemberState(rawValue: 0)
        var reason: WireDownReason = WireDownReason(rawValue: 0)
        var clusterTimeMilliseconds: UInt64 = 0
        var wallTimeMilliseconds: Int64 = 0
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 9: member = try reader.fixed64()
                case 18: name = try reader.string()
                case 24: from = try reader.enumeration()
                case 32: to = try reader.enumeration()
                case 40: reason = try reader.enumeration()
                case 48: clusterTimeMilliseconds = try reader.uint64()
                case 56: wallTimeMilliseconds = try reader.sint64()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if member != 0 { writer.tag(9); writer.fixed64(member) }
            if !name.isEmpty { writer.tag(18); writer.string(name) }
            if from != WireMemberState(rawValue: 0) { writer.tag(24); writer.enumeration(from) }
            if to != WireMemberState(rawValue: 0) { writer.tag(32); writer.enumeration(to) }
            if reason != WireDownReason(rawValue: 0) { writer.tag(40); writer.enumeration(reason) }
            if clusterTimeMilliseconds != 0 { writer.tag(48); writer.uint64(clusterTimeMilliseconds) }
            if wallTimeMilliseconds != 0 { writer.tag(56); writer.sint64(wallTimeMilliseconds) }
        }
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 10: membership = try reader.message(_membership.take())
            case 18: rows.append(try reader.message())
            case 24: clusterTimeMilliseconds = try reader.uint64()
            case 32: wallTimeMilliseconds = try reader.sint64()
            case 42: transitions.append(try reader.message())
            case 50: links.append(try reader.message())
            case 58: unwatched.append(try reader.message())
            case 64: unwatchedMilliseconds = try reader.uint64()
            case 74: floors.append(try reader.message())
            case 82: roster = try reader.message(_roster.take())
            case 88: unplannedElections = try reader.uint64()
            case 98: uncertainGaps = try reader.bytes()
            case 114: maintenanceDates = try reader.message(_maintenanceDates.take())
            case 322: uptime = try reader.bytes()
            case 330: departedUptime = try reader.bytes()
            case 336: handovers = try reader.uint64()
            case 346: outageDetails = try reader.bytes()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if let value = _membership { writer.tag(10); writer.message(value) }
        for value in rows { writer.tag(18); writer.message(value) }
        if let value = _clusterTimeMilliseconds { writer.tag(24); writer.uint64(value) }
        if let value = _wallTimeMilliseconds { writer.tag(32); writer.sint64(value) }
        for value in transitions { writer.tag(42); writer.message(value) }
        for value in links { writer.tag(50); writer.message(value) }
        for value in unwatched { writer.tag(58); writer.message(value) }
        if unwatchedMilliseconds != 0 { writer.tag(64); writer.uint64(unwatchedMilliseconds) }
        for value in floors { writer.tag(74); writer.message(value) }
        if let value = _roster { writer.tag(82); writer.message(value) }
        if unplannedElections != 0 { writer.tag(88); writer.uint64(unplannedElections) }
        if !uncertainGaps.isEmpty { writer.tag(98); writer.bytes(uncertainGaps) }
        if let value = _maintenanceDates { writer.tag(114); writer.message(value) }
        if !uptime.isEmpty { writer.tag(322); writer.bytes(uptime) }
        if !departedUptime.isEmpty { writer.tag(330); writer.bytes(departedUptime) }
        if handovers != 0 { writer.tag(336); writer.uint64(handovers) }
        if !outageDetails.isEmpty { writer.tag(346); writer.bytes(outageDetails) }
    }
}

struct WireHealthSample: ProtobufMessage {
    var measuredAtMilliseconds: Int64 = 0
    var version: String = ""
    var stopping: Bool = false
    var degradedReasons: [String] = []
    private var _resources: WireHealthSample.Resources?
    var resources: WireHealthSample.Resources { get { _resources ?? WireHealthSample.Resources() } set { _resources = newValue } }
    var hasResources: Bool { _resources != nil }
    private var _raft: WireHealthSample.RaftCounters?
    var raft: WireHealthSample.RaftCounters { get { _raft ?? WireHealthSample.RaftCounters() } set { _raft = newValue } }
    var hasRaft: Bool { _raft != nil }
    var featureLevel: UInt32 = 0
    private var _modulesDigest: UInt64?
    var modulesDigest: UInt64 { get { _modulesDigest ?? 0 } set { _modulesDigest = newValue } }
    var hasModulesDigest: Bool { _modulesDigest != nil }
    private var _windowsDigest: UInt64?
    var windowsDigest: UInt64 { get { _windowsDigest ?? 0 } set { _windowsDigest = newValue } }
    var hasWindowsDigest: Bool { _windowsDigest != nil }
    var reachesAlertmanager: Bool = false
    var handedOver: Bool = false
    var filesVersion: String = ""
    private var _webPassword: Bool?
    var webPassword: Bool { get { _webPassword ?? false } set { _webPassword = newValue } }
    var hasWebPassword: Bool { _webPassword != nil }
    private var _listHeld: Bool?
    var listHeld: Bool { get { _listHeld ?? false } set { _listHeld = newValue } }
    var hasListHeld: Bool { _listHeld != nil }
    var certificate: String = ""
    private var _certificateExpiryMilliseconds: Int64?
    var certificateExpiryMilliseconds: Int64 { get { _certificateExpiryMilliseconds ?? 0 } set { _certificateExpiryMilliseconds = newValue } }
    var hasCertificateExpiryMilliseconds: Bool { _certificateExpiryMilliseconds != nil }
    var findings: [WireHealthSample.Finding] = []
    var findingsPending: Bool = false
    private var _targetFiles: Bool?
    var targetFiles: Bool { get { _targetFiles ?? false } set { _targetFiles = newValue } }
    var hasTargetFiles: Bool { _targetFiles != nil }
    var unknownFields: [UInt8] = []

    struct Finding: ProtobufMessage {
        var kind: String = ""
        var subject: String = ""
        var count: UInt32 = 0
        var position: String = ""
        var names: [String] = []
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 10: kind = try reader.string()
                case 18: subject = try reader.string()
                case 24: count = try reader.uint32()
                case 34: position = try reader.string()
                case 42: names.append(try reader.string())
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if !kind.isEmpty { writer.tag(10); writer.string(kind) }
            if !subject.isEmpty { writer.tag(18); writer.string(subject) }
            if count != 0 { writer.tag(24); writer.uint32(count) }
            if !position.isEmpty { writer.tag(34); writer.string(position) }
            for value in names { writer.tag(42); writer.string(value) }
        }
    }

    struct Resources: ProtobufMessage {
        private var _cpuUsageMillionths: UInt32?
        var cpuUsageMillionths: UInt32 { get { _cpuUsageMillionths ?? 0 } set { _cpuUsageMillionths = newValue } }
        var hasCpuUsageMillionths: Bool { _cpuUsageMillionths != nil }
        private var _load1Thousandths: UInt64?
        var load1Thousandths: UInt64 { get { _load1Thousandths ?? 0 } set { _load1Thousandths = newValue } }
        var hasLoad1Thousandths: Bool { _load1Thousandths != nil }
        private var _memoryTotalBytes: UInt64?
        var memoryTotalBytes: UInt64 { get { _memoryTotalBytes ?? 0 } set { _memoryTotalBytes = newValue } }
        var hasMemoryTotalBytes: Bool { _memoryTotalBytes != nil }
        private var _memoryAvailableBytes: UInt64?
        var memoryAvailableBytes: UInt64 { get { _memoryAvailableBytes ?? 0 } set { _memoryAvailableBytes = newValue } }
        var hasMemoryAvailableBytes: Bool { _memoryAvailableBytes != nil }
        private var _bootTimeMilliseconds: Int64?
        var bootTimeMilliseconds: Int64 { get { _bootTimeMilliseconds ?? 0 } set { _bootTimeMilliseconds = newValue } }
        var hasBootTimeMilliseconds: Bool { _bootTimeMilliseconds != nil }
        var filesystems: [WireHealthSample.Filesystem] = []
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 8: cpuUsageMillionths = try reader.uint32()
                case 16: load1Thousandths = try reader.uint64()
                case 24: memoryTotalBytes = try reader.uint64()
                case 32: memoryAvailableBytes = try reader.uint64()
                case 40: bootTimeMilliseconds = try reader.sint64()
                case 50: filesystems.append(try reader.message())
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if let value = _cpuUsageMillionths { writer.tag(8); writer.uint32(value) }
            if let value = _load1Thousandths { writer.tag(16); writer.uint64(value) }
            if let value = _memoryTotalBytes { writer.tag(24); writer.uint64(value) }
            if let value = _memoryAvailableBytes { writer.tag(32); writer.uint64(value) }
            if let value = _bootTimeMilliseconds { writer.tag(40); writer.sint64(value) }
            for value in filesystems { writer.tag(50); writer.message(value) }
        }
    }

    struct Filesystem: ProtobufMessage {
        var mountpoint: String = ""
        var sizeBytes: UInt64 = 0
        var availableBytes: UInt64 = 0
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 10: mountpoint = try reader.string()
                case 16: sizeBytes = try reader.uint64()
                case 24: availableBytes = try reader.uint64()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if !mountpoint.isEmpty { writer.tag(10); writer.string(mountpoint) }
            if sizeBytes != 0 { writer.tag(16); writer.uint64(sizeBytes) }
            if availableBytes != 0 { writer.tag(24); writer.uint64(availableBytes) }
        }
    }

    struct RaftCounters: ProtobufMessage {
        var term: UInt64 = 0
        var electionsStarted: UInt64 = 0
        var electionsWon: UInt64 = 0
        var appliedIndex: UInt64 = 0
        var electionCauses: [UInt64] = []
        var leadingCause: UInt32 = 0
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 8: term = try reader.uint64()
                case 16: electionsStarted = try reader.uint64()
                case 24: electionsWon = try reader.uint64()
                case 32: appliedIndex = try reader.uint64()
                case 40: electionCauses.append(try reader.uint64())
                case 42: try reader.packed(&electionCauses) { reader throws(MalformedProtobuf) in try reader.uint64() }
                case 48: leadingCause = try reader.uint32()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if term != 0 { writer.tag(8); writer.uint64(term) }
            if electionsStarted != 0 { writer.tag(16); writer.uint64(electionsStarted) }
            if electionsWon != 0 { writer.tag(24); writer.uint64(electionsWon) }
            if appliedIndex != 0 { writer.tag(32); writer.uint64(appliedIndex) }
            if !electionCauses.isEmpty { writer.tag(42); writer.packed(electionCauses) { $0.uint64($1) } }
            if leadingCause != 0 { writer.tag(48); writer.uint32(leadingCause) }
        }
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: measuredAtMilliseconds = try reader.sint64()
            case 18: version = try reader.string()
            case 24: stopping = try reader.bool()
            case 34: degradedReasons.append(try reader.string())
            case 42: resources = try reader.message(_resources.take())
            case 50: raft = try reader.message(_raft.take())
            case 56: featureLevel = try reader.uint32()
            case 65: modulesDigest = try reader.fixed64()
            case 73: windowsDigest = try reader.fixed64()
            case 80: reachesAlertmanager = try reader.bool()
            case 88: handedOver = try reader.bool()
            case 98: filesVersion = try reader.string()
            case 104: webPassword = try reader.bool()
            case 112: listHeld = try reader.bool()
            case 122: certificate = try reader.string()
            case 128: certificateExpiryMilliseconds = try reader.sint64()
            case 322: findings.append(try reader.message())
            case 328: findingsPending = try reader.bool()
            case 400: targetFiles = try reader.bool()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if measuredAtMilliseconds != 0 { writer.tag(8); writer.sint64(measuredAtMilliseconds) }
        if !version.isEmpty { writer.tag(18); writer.string(version) }
        if stopping != false { writer.tag(24); writer.bool(stopping) }
        for value in degradedReasons { writer.tag(34); writer.string(value) }
        if let value = _resources { writer.tag(42); writer.message(value) }
        if let value = _raft { writer.tag(50); writer.message(value) }
        if featureLevel != 0 { writer.tag(56); writer.uint32(featureLevel) }
        if let value = _modulesDigest { writer.tag(65); writer.fixed64(value) }
        if let value = _windowsDigest { writer.tag(73); writer.fixed64(value) }
        if reachesAlertmanager != false { writer.tag(80); writer.bool(reachesAlertmanager) }
        if handedOver != false { writer.tag(88); writer.bool(handedOver) }
        if !filesVersion.isEmpty { writer.tag(98); writer.string(filesVersion) }
        if let value = _webPassword { writer.tag(104); writer.bool(value) }
        if let value = _listHeld { writer.tag(112); writer.bool(value) }
        if !certificate.isEmpty { writer.tag(122); writer.string(certificate) }
        if let value = _certificateExpiryMilliseconds { writer.tag(128); writer.sint64(value) }
        for value in findings { writer.tag(322); writer.message(value) }
        if findingsPending != false { writer.tag(328); writer.bool(findingsPending) }
        if let value = _targetFiles { writer.tag(400); writer.bool(value) }
    }
}

struct WireObserverReport: ProtobufMessage {
    var observer: UInt64 = 0
    var members: [UInt64] = []
    var observations: [UInt8] = []
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 9: observer = try reader.fixed64()
            case 17: members.append(try reader.fixed64())
            case 18: try reader.packed(&members) { reader throws(MalformedProtobuf) in try reader.fixed64() }
            case 26: observations = try reader.bytes()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if observer != 0 { writer.tag(9); writer.fixed64(observer) }
        if !members.isEmpty { writer.tag(18); writer.packed(members) { $0.fixed64($1) } }
        if !observations.isEmpty { writer.tag(26); writer.bytes(observations) }
    }
}

struct WireTimelineFrame: ProtobufMessage {
    var sequence: UInt64 = 0
    var reply: Bool = false
    var content: [UInt8] = []
    var topic: UInt32 = 0
    var unknownFields: [UInt8] = []
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: sequence = try reader.uint64()
            case 16: reply = try reader.bool()
            case 26: content = try reader.bytes()
            case 32: topic = try reader.uint32()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if sequence != 0 { writer.tag(8); writer.uint64(sequence) }
        if reply != false { writer.tag(16); writer.bool(reply) }
        if !content.isEmpty { writer.tag(26); writer.bytes(content) }
        if topic != 0 { writer.tag(32); writer.uint32(topic) }
    }
}

struct WireOutageRound: ProtobufMessage {
    var holdMilliseconds: UInt32 = 0
    var stoppedHoldMilliseconds: UInt32 = 0
    var notes: [WireOutageRound.Note] = []
    var intervalMilliseconds: UInt32 = 0
    var restsOnProbes: Bool = false
    var answered: [UInt32] = []
    var independent: [UInt32] = []
    var appliesOwnHolds: Bool = false
    var masksPages: Bool = false
    var keepsMembers: Bool = false
    var unknownFields: [UInt8] = []

    struct Note: ProtobufMessage {
        var target: UInt32 = 0
        var reason: String = ""
        var recoveryTenths: Int64 = 0
        var unknownFields: [UInt8] = []
        init() {}
        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
                case 8: target = try reader.uint32()
                case 18: reason = try reader.string()
                case 24: recoveryTenths = try reader.sint64()
                default: return false
            }
            return true
        }
        func write(to writer: inout ProtobufWriter) {
            if target != 0 { writer.tag(8); writer.uint32(target) }
            if !reason.isEmpty { writer.tag(18); writer.string(reason) }
            if recoveryTenths != 0 { writer.tag(24); writer.sint64(recoveryTenths) }
        }
    }
    init() {}
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag {
            case 8: holdMilliseconds = try reader.uint32()
            case 16: stoppedHoldMilliseconds = try reader.uint32()
            case 26: notes.append(try reader.message())
            case 32: intervalMilliseconds = try reader.uint32()
            case 40: restsOnProbes = try reader.bool()
            case 48: answered.append(try reader.uint32())
            case 50: try reader.packed(&answered) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 56: independent.append(try reader.uint32())
            case 58: try reader.packed(&independent) { reader throws(MalformedProtobuf) in try reader.uint32() }
            case 64: appliesOwnHolds = try reader.bool()
            case 72: masksPages = try reader.bool()
            case 80: keepsMembers = try reader.bool()
            default: return false
        }
        return true
    }
    func write(to writer: inout ProtobufWriter) {
        if holdMilliseconds != 0 { writer.tag(8); writer.uint32(holdMilliseconds) }
        if stoppedHoldMilliseconds != 0 { writer.tag(16); writer.uint32(stoppedHoldMilliseconds) }
        for value in notes { writer.tag(26); writer.message(value) }
        if intervalMilliseconds != 0 { writer.tag(32); writer.uint32(intervalMilliseconds) }
        if restsOnProbes != false { writer.tag(40); writer.bool(restsOnProbes) }
        if !answered.isEmpty { writer.tag(50); writer.packed(answered) { $0.uint32($1) } }
        if !independent.isEmpty { writer.tag(58); writer.packed(independent) { $0.uint32($1) } }
        if appliesOwnHolds != false { writer.tag(64); writer.bool(appliesOwnHolds) }
        if masksPages != false { writer.tag(72); writer.bool(masksPages) }
        if keepsMembers != false { writer.tag(80); writer.bool(keepsMembers) }
    }
}
