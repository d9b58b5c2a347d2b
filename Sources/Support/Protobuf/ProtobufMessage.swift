/// A message in protobuf's binary encoding, with the rules of proto3.
///
///     let bytes = ping.serializedBytes()
///     let same = try WirePing(serializedBytes: bytes)
///
/// `protobuf-generator` writes conforming types. A tag is `field number << 3 | wire type`.
/// The wire type is 0 for a varint, 1 for eight bytes, and 2 for anything with a length.
public protocol ProtobufMessage: Sendable {
    /// Fields of a later version, byte for byte and in the order of their arrival.
    var unknownFields: [UInt8] { get set }

    init()
    /// Reads the value of the field with this tag. Returns false, and reads nothing, if the field number or wire type is unknown.
    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool
    /// Writes the known fields in ascending order of their numbers.
    func write(to writer: inout ProtobufWriter)
}

/// An enumeration that keeps numbers which this version does not know.
public protocol ProtobufEnum: Equatable, Sendable {
    var rawValue: Int { get }

    init(rawValue: Int)
}

extension ProtobufMessage {
    public init(serializedBytes bytes: [UInt8]) throws(MalformedProtobuf) {
        self.init()
        var reader = ProtobufReader(bytes)
        try reader.fields(into: &self)
    }

    /// Encodes the message. Equal messages must give equal bytes in every release, because nodes compare digests of those bytes.
    public func serializedBytes() -> [UInt8] {
        var writer = ProtobufWriter()
        writer.fields(of: self)
        return writer.output
    }
}
