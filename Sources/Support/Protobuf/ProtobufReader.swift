/// Reads the values of fields. Each method is named after the type in a `.proto` file.
///
/// Time and memory are linear in the input, because a length is checked before anything is allocated.
public struct ProtobufReader {
    private let input: [UInt8]
    @usableFromInline var position: Int = 0
    @usableFromInline var end: Int
    /// The current nesting depth of messages and unknown groups.
    private var depth: Int = 0
    private static let maximumDepth: Int = 100

    init(_ input: [UInt8]) {
        self.input = input
        end = input.count
    }

    public mutating func uint64() throws(MalformedProtobuf) -> UInt64 {
        var value: UInt64 = 0
        var shift: UInt64 = 0
        while shift < 64 {
            guard position < end else { throw .truncated }
            let byte = input[position]
            position += 1
            value |= UInt64(byte & 0x7f) << shift
            if byte < 0x80 { return value }
            shift += 7
        }
        throw .overlongVarint
    }

    public mutating func uint32() throws(MalformedProtobuf) -> UInt32 { UInt32(truncatingIfNeeded: try uint64()) }
    public mutating func bool() throws(MalformedProtobuf) -> Bool { try uint64() != 0 }
    public mutating func sint64() throws(MalformedProtobuf) -> Int64 { Self.signed(try uint64()) }
    public mutating func sint32() throws(MalformedProtobuf) -> Int32 { Int32(Self.signed(UInt64(try uint32()))) }
    public mutating func fixed64() throws(MalformedProtobuf) -> UInt64 { try take(8).reversed().reduce(0) { $0 << 8 | UInt64(input[$1]) } }
    public mutating func sfixed64() throws(MalformedProtobuf) -> Int64 { Int64(bitPattern: try fixed64()) }
    public mutating func bytes() throws(MalformedProtobuf) -> [UInt8] { Array(input[try take(try uint64())]) }

    @inlinable public mutating func enumeration<Value: ProtobufEnum>() throws(MalformedProtobuf) -> Value {
        Value(rawValue: Int(Int32(bitPattern: try uint32())))
    }

    /// Reads a UTF-8 string, and keeps any NULs and byte order marks in it.
    public mutating func string() throws(MalformedProtobuf) -> String {
        guard let text = String(validating: input[try take(try uint64())], as: UTF8.self) else { throw .invalidUTF8 }
        return text
    }

    /// Reads a nested message. If the field occurs twice, the new content is merged into `earlier`.
    public mutating func message<Value: ProtobufMessage>(_ earlier: consuming Value? = nil) throws(MalformedProtobuf) -> Value {
        var value = earlier.take() ?? Value()
        let outer = try enter()
        try fields(into: &value)
        end = outer
        return value
    }

    /// Appends the values of a packed field. `read` reads one.
    @inlinable public mutating func packed<Value>(
        _ values: inout [Value], _ read: (inout Self) throws(MalformedProtobuf) -> Value
    ) throws(MalformedProtobuf) {
        let outer = try enter()
        while position < end { values.append(try read(&self)) }
        end = outer
    }

    mutating func fields(into message: inout some ProtobufMessage) throws(MalformedProtobuf) {
        try descend()
        while position < end {
            let start = position
            let tag = try tag()
            if try message.read(tag: tag, from: &self) { continue }
            try skip(tag)
            message.unknownFields += input[start..<position]
        }
        depth -= 1
    }

    private mutating func tag() throws(MalformedProtobuf) -> UInt32 {
        let start = position
        guard let tag = UInt32(exactly: try uint64()), tag >= 8, position - start <= 5 else { throw .invalidTag }
        return tag
    }

    private mutating func skip(_ opening: UInt32) throws(MalformedProtobuf) {
        switch opening & 7 {
        case 0: _ = try uint64()
        case 1: _ = try take(8)
        case 2: _ = try take(try uint64())
        case 3:
            // A group, which ends at the tag with the same number and wire type 4.
            try descend()
            while case let inner = try tag(), inner != opening + 1 { try skip(inner) }
            depth -= 1
        case 5: _ = try take(4)
        default: throw .invalidTag
        }
    }

    private mutating func descend() throws(MalformedProtobuf) {
        depth += 1
        guard depth <= Self.maximumDepth else { throw .tooDeep }
    }

    /// Limits reading to the next length-delimited field. Returns the previous `end`, which the caller must restore.
    @usableFromInline mutating func enter() throws(MalformedProtobuf) -> Int {
        let range = try take(try uint64())
        let outer = end
        position = range.lowerBound
        end = range.upperBound
        return outer
    }

    private mutating func take(_ count: UInt64) throws(MalformedProtobuf) -> Range<Int> {
        guard count <= UInt64(end - position) else { throw .truncated }
        position += Int(count)
        return position - Int(count)..<position
    }

    private static func signed(_ zigzag: UInt64) -> Int64 { Int64(zigzag >> 1) ^ -Int64(zigzag & 1) }
}
