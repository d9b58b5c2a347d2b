/// Turns a server's bytes into whole messages, and makes a client's frames. It knows no extensions. Source: RFC 6455, §5.
public struct WebSocketFrames {
    /// The received bytes. Parsing continues at `position`.
    private var buffer: [UInt8] = []
    private var position: Int = 0
    /// The fragments so far; nil between messages.
    private var message: [UInt8]?
    private let reservation: MemoryBudget.Reservation = MemoryBudget.Reservation(of: .shared)

    public enum Opcode: UInt8, Sendable {
        case continuation, text, binary
        case close = 8
        case ping, pong
    }

    public enum Event: Equatable, Sendable {
        /// A whole text or binary message.
        case message([UInt8])
        case ping([UInt8])
        case close(code: Int?)
    }

    public static let maximumMessageBytes: Int = 1 << 20
    private static let maximumControlBytes: Int = 125

    public init() {}

    /// Buffers received bytes for `next`. Returns false if other responses leave no memory for the bytes.
    public mutating func append(_ bytes: [UInt8]) -> Bool {
        buffer.removeFirst(position)
        position = 0
        buffer += bytes
        return reservation.grow(to: buffer.count + (message?.count ?? 0))
    }

    /// Parses the next message, ping or close from the buffer. Returns nil if more bytes are needed.
    public mutating func next() throws(HTTPFailure) -> Event? {
        while let (opcode, isFinal, payload) = try nextFrame() {
            switch opcode {
            case .close: return .close(code: payload.count < 2 ? nil : Int(Self.number(payload.prefix(2))))
            case .ping: return .ping(Array(payload))
            case .pong: break
            case .continuation, .text, .binary:
                guard (opcode == .continuation) == (message != nil) else { throw Self.invalid("fragments out of order") }
                if message == nil { message = [] }
                message? += payload
                if isFinal, let whole = message.take() { return .message(whole) }
            }
        }
        return nil
    }

    /// Encodes the payload as a single frame, masked as the protocol requires of clients.
    public static func frame(_ opcode: Opcode, _ payload: [UInt8]) -> [UInt8] {
        let (code, width): (UInt8, Int) = payload.count < 126 ? (UInt8(payload.count), 0) : payload.count < 1 << 16 ? (126, 2) : (127, 8)
        let mask: [UInt8] = (0..<4).map { _ in UInt8.random(in: .min ... .max) }
        var bytes: [UInt8] = [0x80 | opcode.rawValue, 0x80 | code]
        for index in (0..<width).reversed() { bytes.append(UInt8(truncatingIfNeeded: payload.count >> (8 * index))) }
        bytes += mask
        for (index, byte) in payload.enumerated() { bytes.append(byte ^ mask[index % 4]) }
        return bytes
    }

    private mutating func nextFrame() throws(HTTPFailure) -> (Opcode, isFinal: Bool, ArraySlice<UInt8>)? {
        guard buffer.count - position >= 2 else { return nil }
        let first: UInt8 = buffer[position]
        let second: UInt8 = buffer[position + 1]
        // 0x7F keeps the reserved bits beside the opcode, so a frame that sets any of them is refused. Only extensions may set those bits.
        guard let opcode = Opcode(rawValue: first & 0x7F) else { throw Self.invalid("a frame of an unknown type") }
        guard second < 0x80 else { throw Self.invalid("a masked frame") }
        let start: Int = position + (second == 127 ? 10 : second == 126 ? 4 : 2)
        guard start <= buffer.count else { return nil }
        let length: UInt64 = second < 126 ? UInt64(second) : Self.number(buffer[(position + 2)..<start])
        let isFinal: Bool = first >= 0x80
        if opcode.rawValue >= Opcode.close.rawValue {
            guard isFinal, length <= Self.maximumControlBytes else { throw Self.invalid("a long or fragmented control frame") }
        } else if length > Self.maximumMessageBytes - (message?.count ?? 0) {
            throw HTTPFailure(reason: "body too large", "a message has more than \(Self.maximumMessageBytes >> 20) MiB")
        }
        guard length <= buffer.count - start else { return nil }
        position = start + Int(length)
        return (opcode, isFinal, buffer[start..<position])
    }

    private static func number(_ bytes: ArraySlice<UInt8>) -> UInt64 { bytes.reduce(0) { $0 << 8 | UInt64($1) } }

    private static func invalid(_ found: String) -> HTTPFailure {
        HTTPFailure(reason: "no WebSocket", "the server does not speak WebSocket: it sent \(found)")
    }
}
