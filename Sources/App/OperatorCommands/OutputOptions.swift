import CommandParsing
import JSONText
import StatusDocuments

/// The output format of a read-only command.
package struct OutputOptions: ParsableArguments {
    @Flag(name: "json", help: "Prints JSON instead of text.") var isJSON = false

    package init() {}

    package func write(_ document: some Encodable, or lines: @autoclosure () -> [String]) throws {
        for line in isJSON ? [try OutputOptions.json(document)] : lines() { print(line) }
    }

    /// Encodes a document for printing. Also escapes the characters that JSON allows but a terminal would act on.
    package static func json(_ document: some Encodable) throws -> String { json(encoded: try JSONText.encode(document)) }

    /// Like `json`, for a document that a node has already encoded.
    static func json(encoded: [UInt8]) -> String { JSONText.indented(encoded, escaping: \.printable) }
}
