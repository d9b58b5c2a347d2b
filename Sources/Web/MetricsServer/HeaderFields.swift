/// A request's headers, in order. Names are compared without regard to case.
struct HeaderFields: Sendable, Equatable {
    private var fields: [Field] = []

    private struct Field: Equatable {
        let lowercaseName: String
        let value: String
    }

    init(_ fields: [(String, String)] = []) {
        for (name, value) in fields { add(name: name, value: value) }
    }

    var count: Int { fields.count }

    subscript(name: String) -> [String] {
        let wanted = name.lowercased()
        return fields.filter { $0.lowercaseName == wanted }.map(\.value)
    }

    mutating func add(name: String, value: String) { fields.append(Field(lowercaseName: name.lowercased(), value: value)) }
}
