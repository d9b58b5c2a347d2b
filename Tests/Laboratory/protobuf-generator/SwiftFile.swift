/// A feature of protobuf that the generator refuses, because it would encode it wrongly.
struct Unsupported: Error, CustomStringConvertible {
    let description: String

    init(_ feature: String) { description = "\(feature) is not supported" }
}

/// The Swift for one `.proto` file.
struct SwiftFile {
    private let file: Descriptor
    /// Of the types at the top level.
    private let prefix: String

    init(_ file: Descriptor) throws {
        guard file.text(.fileSyntax) == "proto3" else { throw Unsupported("a syntax other than proto3") }
        guard !file.has(.fileImports) else { throw Unsupported("an import") }
        self.file = file
        prefix = try file.children(.fileOptions).first?.text(.optionsSwiftPrefix) ?? ""
    }

    func lines() throws -> [String] {
        var lines = ["// swift-format-ignore-file", "// Generated from \(file.name) by `make protobuf`. Do not edit.", "import Protobuf"]
        for source in try file.children(.fileEnums) { lines += try enumeration(source, named: prefix + source.name) }
        for source in try file.children(.fileMessages) { lines += try message(source, named: prefix + source.name) }
        return lines
    }

    private func enumeration(_ source: Descriptor, named name: String) throws -> [String] {
        var body = ["let rawValue: Int"]
        for value in try source.children(.enumValues) {
            // `NODE_ROLE_VOTER` of `NodeRole` becomes `voter`.
            let short = Name(value.name, droppingWords: source.name.count(where: \.isUppercase))
            body.append("static let \(short.lower): Self = Self(rawValue: \(value.number(.valueNumber) ?? 0))")
        }
        return [""] + block("struct \(name): ProtobufEnum", body)
    }

    private func message(_ source: Descriptor, named name: String) throws -> [String] {
        guard !source.has(.messageOptions) else { throw Unsupported("the map or option of \(source.name)") }
        let oneofs = try source.children(.messageOneofs).map { Name($0.name) }
        var fields = try source.children(.messageFields).map { try Field($0, typeName: typeName(of: $0), oneofs: oneofs) }
        // Also across a oneof, as Google's libraries do.
        fields.sort { $0.number < $1.number }

        var body = fields.flatMap(\.declaration) + ["var unknownFields: [UInt8] = []"]
        for oneof in oneofs { body += declaration(of: oneof, fields.filter { $0.presence == .oneof(oneof.lower) }) }
        for nested in try source.children(.messageEnums) { body += try enumeration(nested, named: nested.name) }
        for nested in try source.children(.messageMessages) { body += try message(nested, named: nested.name) }
        // Spares the compiler a memberwise initialiser.
        body.append("init() {}")
        let reading = block("switch tag", fields.flatMap(\.reading) + ["default: return false"]) + ["return true"]
        body += block(
            "mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool",
            fields.isEmpty ? ["false"] : reading)
        body += block("func write(to writer: inout ProtobufWriter)", fields.map(\.writing))
        return [""] + block("struct \(name): ProtobufMessage", body)
    }

    private func typeName(of field: Descriptor) -> String {
        let package = file.text(.filePackage).split(separator: ".")
        return prefix + field.text(.fieldTypeName).split(separator: ".").dropFirst(package.count).joined(separator: ".")
    }

    /// protoc also describes each `optional` field as a oneof, which has no members here.
    private func declaration(of oneof: Name, _ members: [Field]) -> [String] {
        guard !members.isEmpty else { return [] }
        let cases = members.map { "case \($0.name)(\($0.type.swift))" }
        return ["var \(oneof.lower): OneOf\(oneof.upper)?"] + block("indirect enum OneOf\(oneof.upper)", cases)
    }

    private func block(_ head: String, _ body: [String]) -> [String] {
        let indented: [String] = body.map { $0.isEmpty ? "" : "    \($0)" }
        return ["\(head) {"] + indented + ["}"]
    }
}
