/// Writes fields, each as a tag and a value. Each method is named after the type in a `.proto` file.
///
/// The methods that grow the output are not inlined, because generated code calls them in hundreds of places.
public struct ProtobufWriter {
    private(set) var output: [UInt8] = []

    init() {
        // This capacity fits a heartbeat in one allocation.
        output.reserveCapacity(64)
    }

    public mutating func tag(_ tag: UInt32) { uint32(tag) }

    @inline(never) public mutating func uint64(_ value: UInt64) {
        var rest = value
        while rest >= 0x80 {
            output.append(UInt8(truncatingIfNeeded: rest) | 0x80)
            rest >>= 7
        }
        output.append(UInt8(truncatingIfNeeded: rest))
    }

    @inline(never) public mutating func fixed64(_ value: UInt64) {
        for byte in 0..<8 { output.append(UInt8(truncatingIfNeeded: value >> (8 * byte))) }
    }

    public mutating func uint32(_ value: UInt32) { uint64(UInt64(value)) }
    public mutating func bool(_ value: Bool) { uint64(value ? 1 : 0) }
    public mutating func sint64(_ value: Int64) { uint64(UInt64(bitPattern: (value << 1) ^ (value >> 63))) }
    public mutating func sint32(_ value: Int32) { sint64(Int64(value)) }
    public mutating func sfixed64(_ value: Int64) { fixed64(UInt64(bitPattern: value)) }
    @inlinable public mutating func enumeration(_ value: some ProtobufEnum) { uint64(UInt64(truncatingIfNeeded: value.rawValue)) }

    @inline(never) public mutating func string(_ value: String) {
        uint64(UInt64(value.utf8.count))
        output.append(contentsOf: value.utf8)
    }

    @inline(never) public mutating func bytes(_ value: [UInt8]) {
        uint64(UInt64(value.count))
        output.append(contentsOf: value)
    }

    @inline(never) public mutating func message(_ value: some ProtobufMessage) {
        let start = open()
        fields(of: value)
        close(start)
    }

    /// Writes a packed repeated field: one length, followed by all values. `write` writes one value.
    @inlinable public mutating func packed<Value>(_ values: [Value], _ write: (inout Self, Value) -> Void) {
        let start = open()
        for value in values { write(&self, value) }
        close(start)
    }

    mutating func fields(of message: some ProtobufMessage) {
        message.write(to: &self)
        if !message.unknownFields.isEmpty { output += message.unknownFields }
    }

    /// Leaves one byte for a length, and returns where the content starts.
    @inline(never) @usableFromInline mutating func open() -> Int {
        output.append(0)
        return output.count
    }

    /// Writes the content's length into the byte that `open` has reserved. If the length needs more bytes, the content is moved. Reserving
    /// more bytes and padding the length would change the encoding, whose digests the nodes compare.
    @inline(never) @usableFromInline mutating func close(_ start: Int) {
        let count = output.count - start
        if count < 0x80 {
            output[start - 1] = UInt8(count)
        } else {
            var length = ProtobufWriter()
            length.uint64(UInt64(count))
            output.replaceSubrange(start - 1..<start, with: length.output)
        }
    }
}
