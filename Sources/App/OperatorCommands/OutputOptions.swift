import CommandParsing
import FoundationEssentials
import StatusDocuments

/// How a command that reads prints its result.
package struct OutputOptions: ParsableArguments {
    @Flag(name: "json", help: "Prints JSON instead of text.") var isJSON = false

    package init() {}

    package func write(_ document: some Encodable, or lines: @autoclosure () -> [String]) throws {
        for line in isJSON ? [try OutputOptions.json(document)] : lines() { print(line) }
    }

    /// JSON allows some characters that a terminal acts on. They are escaped too.
    package static func json(_ document: some Encodable) throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        let lines = Array(try encoder.encode(document)).split(separator: UInt8(ascii: "\n"))
        return lines.map { String(decoding: $0, as: UTF8.self).printable }.joined(separator: "\n")
    }
}
