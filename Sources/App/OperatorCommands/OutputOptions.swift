import CommandParsing
import FoundationEssentials
import StatusDocuments

/// The output format of a read-only command.
package struct OutputOptions: ParsableArguments {
    @Flag(name: "json", help: "Prints JSON instead of text.") var isJSON = false

    package init() {}

    package func write(_ document: some Encodable, or lines: @autoclosure () -> [String]) throws {
        for line in isJSON ? [try OutputOptions.json(document)] : lines() { print(line) }
    }

    /// Encodes a document for printing. Also escapes the characters that JSON allows but a terminal would act on.
    package static func json(_ document: some Encodable) throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        let lines = Array(try encoder.encode(document)).split(separator: UInt8(ascii: "\n"))
        return lines.map { String(decoding: $0, as: UTF8.self).printable }.joined(separator: "\n")
    }
}
