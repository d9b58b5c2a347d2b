/// A frame of HTTP/2, written and read without nghttp2. Source: RFC 9113, §4.1.
struct HTTP2Frame: Equatable {
    static let maximumPayload: Int = 16_384
    static let endStream: UInt8 = 1
    static let acknowledgement: UInt8 = 1
    static let endHeaders: UInt8 = 4
    static let padded: UInt8 = 8

    var kind: Kind
    var flags: UInt8 = 0
    var stream: UInt8 = 1
    var payload: [UInt8] = []

    enum Kind: UInt8 {
        case data, headers, priority, reset, settings, pushPromise, ping, goAway, windowUpdate, continuation
    }

    var bytes: [UInt8] { Array(Self.word(payload.count)[1...]) + [kind.rawValue, flags, 0, 0, 0, stream] + payload }

    static func all(in bytes: ArraySlice<UInt8>) -> [Self] {
        guard case let header = Array(bytes.prefix(9)), header.count == 9, let kind = Kind(rawValue: header[3]) else { return [] }
        let payload: [UInt8] = Array(bytes.dropFirst(9).prefix(number(header[..<3])))
        return [Self(kind: kind, flags: header[4], stream: header[8], payload: payload)] + all(in: bytes.dropFirst(9 + payload.count))
    }

    /// A block of headers in as many frames as it needs.
    static func headers(_ block: [UInt8], endsStream: Bool = true, frameBytes: Int = maximumPayload) -> [Self] {
        stride(from: 0, to: block.count, by: frameBytes).map { start in
            let flags: UInt8 = (start == 0 && endsStream ? endStream : 0) | (start + frameBytes >= block.count ? endHeaders : 0)
            return Self(kind: start == 0 ? .headers : .continuation, flags: flags, payload: Array(block[start...].prefix(frameBytes)))
        }
    }

    static func data(_ text: String, endsStream: Bool = true) -> [Self] {
        [Self(kind: .data, flags: endsStream ? endStream : 0, payload: Array(text.utf8))]
    }

    /// A literal that enters the dynamic table. Source: RFC 7541, §6.2.1.
    static func field(_ name: String, _ value: String) -> [UInt8] { [0x40] + [name, value].flatMap { length($0.utf8.count) + $0.utf8 } }

    static func word(_ number: Int) -> [UInt8] { [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: number >> $0) } }

    static func number(_ bytes: some Sequence<UInt8>) -> Int { bytes.reduce(0) { $0 * 256 + Int($1) } }

    /// Source: RFC 7541, §5.1.
    private static func length(_ count: Int) -> [UInt8] {
        guard count >= 127 else { return [UInt8(count)] }
        var (bytes, rest): ([UInt8], Int) = ([127], count - 127)
        while rest >= 128 {
            bytes.append(UInt8(truncatingIfNeeded: rest) | 128)
            rest >>= 7
        }
        return bytes + [UInt8(rest)]
    }
}
