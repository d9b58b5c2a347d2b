import Protobuf

/// Any message of protobuf's `descriptor.proto`, by field number.
struct Descriptor: ProtobufMessage {
    var unknownFields: [UInt8] = []
    private var numbers: [UInt32: Int] = [:]
    private var parts: [UInt32: [[UInt8]]] = [:]

    /// The fields that the generator reads, each named after its message.
    struct Key {
        let number: UInt32

        static let name: Key = Key(number: 1)
        static let setFiles: Key = Key(number: 1)
        static let filePackage: Key = Key(number: 2)
        static let fileImports: Key = Key(number: 3)
        static let fileMessages: Key = Key(number: 4)
        static let fileEnums: Key = Key(number: 5)
        static let fileOptions: Key = Key(number: 8)
        static let fileSyntax: Key = Key(number: 12)
        static let optionsSwiftPrefix: Key = Key(number: 39)
        static let messageFields: Key = Key(number: 2)
        static let messageMessages: Key = Key(number: 3)
        static let messageEnums: Key = Key(number: 4)
        static let messageOptions: Key = Key(number: 7)
        static let messageOneofs: Key = Key(number: 8)
        static let fieldNumber: Key = Key(number: 3)
        static let fieldLabel: Key = Key(number: 4)
        static let fieldType: Key = Key(number: 5)
        static let fieldTypeName: Key = Key(number: 6)
        static let fieldOptions: Key = Key(number: 8)
        static let fieldOneofIndex: Key = Key(number: 9)
        static let fieldIsOptional: Key = Key(number: 17)
        static let enumValues: Key = Key(number: 2)
        static let valueNumber: Key = Key(number: 2)
    }

    var name: String { text(.name) }

    func number(_ key: Key) -> Int? { numbers[key.number] }
    func has(_ key: Key) -> Bool { parts[key.number] != nil }
    func text(_ key: Key) -> String { String(decoding: parts[key.number]?.last ?? [], as: UTF8.self) }
    func children(_ key: Key) throws -> [Descriptor] { try (parts[key.number] ?? []).map(Descriptor.init(serializedBytes:)) }

    mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
        switch tag & 7 {
        case 0: numbers[tag >> 3] = Int(truncatingIfNeeded: try reader.uint64())
        case 2: parts[tag >> 3, default: []].append(try reader.bytes())
        default: return false
        }
        return true
    }

    func write(to writer: inout ProtobufWriter) { preconditionFailure("descriptors are only read") }
}
