/// One field of a message, and the lines of Swift that declare, read and write it.
struct Field {
    let name: String
    let number: Int
    let type: ValueType
    let presence: Presence
    private let upperName: String
    private static let repeatedLabel: Int = 3

    enum Presence: Equatable {
        /// Zero means absent, and is not written.
        case implicit
        /// A message or an `optional` field, which is written whenever it is set.
        case explicit
        case repeated
        case oneof(String)
    }

    init(_ field: Descriptor, typeName: String, oneofs: [Name]) throws(Unsupported) {
        guard let type = ValueType(number: field.number(.fieldType), name: typeName) else { throw Unsupported("the type of \(field.name)") }
        guard !field.has(.fieldOptions) else { throw Unsupported("the option of \(field.name)") }
        self.type = type
        name = Name(field.name).lower
        upperName = Name(field.name).upper
        number = field.number(.fieldNumber) ?? 0
        if field.number(.fieldLabel) == Self.repeatedLabel {
            presence = .repeated
        } else if field.number(.fieldIsOptional) == 1 {
            presence = .explicit
        } else if let index = field.number(.fieldOneofIndex) {
            presence = .oneof(oneofs[index].lower)
        } else {
            presence = type.isMessage ? .explicit : .implicit
        }
    }

    var declaration: [String] {
        let head = "var \(name): \(type.swift)"
        switch presence {
        case .implicit: return ["\(head) = \(type.zero)"]
        case .repeated: return ["var \(name): [\(type.swift)] = []"]
        case .explicit:
            return [
                "private var _\(name): \(type.swift)?",
                "\(head) { get { _\(name) ?? \(type.zero) } set { _\(name) = newValue } }",
                "var has\(upperName): Bool { _\(name) != nil }",
            ]
        case .oneof(let oneof):
            let get = "if case .\(name)(let value)? = \(oneof) { value } else { \(type.zero) }"
            return ["\(head) { get { \(get) } set { \(oneof) = .\(name)(newValue) } }"]
        }
    }

    /// Cases of a switch over the tag. An earlier message is moved out before a merge, or each merge would copy its arrays.
    var reading: [String] {
        let read = "try reader.\(type.method)()"
        switch presence {
        case .repeated:
            let packed = "case \(packedTag): try reader.packed(&\(name)) { reader throws(MalformedProtobuf) in \(read) }"
            return ["case \(tag): \(name).append(\(read))"] + (type.wireType == .withLength ? [] : [packed])
        case .explicit where type.isMessage:
            return ["case \(tag): \(name) = try reader.message(_\(name).take())"]
        case .oneof(let oneof) where type.isMessage:
            return ["case \(tag): let earlier = \(name); \(oneof) = nil; \(name) = try reader.message(consume earlier)"]
        case .implicit, .explicit, .oneof:
            return ["case \(tag): \(name) = \(read)"]
        }
    }

    var writing: String {
        switch presence {
        case .implicit where type.wireType == .withLength: "if !\(name).isEmpty \(write(name))"
        case .implicit: "if \(name) != \(type.zero) \(write(name))"
        case .explicit: "if let value = _\(name) \(write("value"))"
        case .repeated where type.wireType == .withLength: "for value in \(name) \(write("value"))"
        case .repeated: "if !\(name).isEmpty { writer.tag(\(packedTag)); writer.packed(\(name)) { $0.\(type.method)($1) } }"
        case .oneof(let oneof): "if case .\(name)(let value)? = \(oneof) \(write("value"))"
        }
    }

    private var tag: Int { number << 3 | type.wireType.rawValue }
    private var packedTag: Int { number << 3 | ValueType.WireType.withLength.rawValue }

    private func write(_ value: String) -> String { "{ writer.tag(\(tag)); writer.\(type.method)(\(value)) }" }
}
