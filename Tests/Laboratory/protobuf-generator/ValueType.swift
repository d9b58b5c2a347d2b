/// The type of a field's values.
struct ValueType {
    let swift: String
    /// Of `ProtobufReader` and `ProtobufWriter`.
    let method: String
    let zero: String
    let wireType: WireType

    enum WireType: Int {
        case varint, eightBytes, withLength
    }

    /// - Parameters:
    ///   - number: of `FieldDescriptorProto.Type`.
    ///   - name: the Swift name, for a message or an enumeration.
    init?(number: Int?, name: String) {
        switch number {
        case 4: (swift, method, zero, wireType) = ("UInt64", "uint64", "0", .varint)
        case 6: (swift, method, zero, wireType) = ("UInt64", "fixed64", "0", .eightBytes)
        case 8: (swift, method, zero, wireType) = ("Bool", "bool", "false", .varint)
        case 9: (swift, method, zero, wireType) = ("String", "string", "\"\"", .withLength)
        case 11: (swift, method, zero, wireType) = (name, "message", "\(name)()", .withLength)
        case 12: (swift, method, zero, wireType) = ("[UInt8]", "bytes", "[]", .withLength)
        case 13: (swift, method, zero, wireType) = ("UInt32", "uint32", "0", .varint)
        case 14: (swift, method, zero, wireType) = (name, "enumeration", "\(name)(rawValue: 0)", .varint)
        case 16: (swift, method, zero, wireType) = ("Int64", "sfixed64", "0", .eightBytes)
        case 17: (swift, method, zero, wireType) = ("Int32", "sint32", "0", .varint)
        case 18: (swift, method, zero, wireType) = ("Int64", "sint64", "0", .varint)
        default: return nil
        }
    }

    var isMessage: Bool { method == "message" }
}
