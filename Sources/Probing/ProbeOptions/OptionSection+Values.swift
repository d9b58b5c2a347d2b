import DocumentFiles
import Foundation
public import RegularExpressions

extension OptionSection {
    /// Reads a string. An empty one gives nil, because it means the default in Prometheus's formats.
    public func string(_ key: String) throws(OptionError) -> String? {
        requireUTF8(node(key), key)
        return try bytes(key).map { String(decoding: $0, as: UTF8.self) }
    }

    /// A text as UTF-8, or the content of a `!!binary` value. Nil when it is empty.
    public func bytes(_ key: String) throws(OptionError) -> [UInt8]? {
        guard let text = try value(key, "a text, in quotes if it has special characters", { $0 }), !text.isEmpty else { return nil }
        guard case .binary(let bytes) = node(key)?.tag else { return Array(text.utf8) }
        // Different bytes can have the same text, so the settings get the bytes.
        record(key, Data(bytes).base64EncodedString())
        return bytes
    }

    public func strings(_ key: String) throws(OptionError) -> [String] {
        for element in try elements(key) { requireUTF8(element, key) }
        return try list(key, "texts") { $0 }
    }

    public func bool(_ key: String) throws(OptionError) -> Bool? { try value(key, "true, false") { _ in node(key)?.boolean } }

    public func integer(_ key: String, in range: ClosedRange<Int>? = nil) throws(OptionError) -> Int? {
        try value(key, range.map { "\($0.lowerBound) to \($0.upperBound)" } ?? "a whole number") { text in
            ScalarText.integer(text).flatMap { range?.contains($0) == false ? nil : $0 }
        }
    }

    public func integers(_ key: String) throws(OptionError) -> [Int] { try list(key, "whole numbers", ScalarText.integer) }

    public func duration(_ key: String) throws(OptionError) -> Duration? {
        try value(key, "a duration such as 5s, 1.5s or 1m30s", ScalarText.duration)
    }

    /// Reads a size in bytes. `1KB` and `1KiB` are both 1,024.
    public func size(_ key: String) throws(OptionError) -> Int? { try value(key, "a size such as 512B, 64KB or 2MiB", ScalarText.size) }

    /// Reads an option that must be one of the keys of `table`, and returns that key's value.
    public func choice<Value>(_ key: String, of table: [String: Value]) throws(OptionError) -> Value? {
        guard let text = try string(key) else { return nil }
        if let value = table[text] { return value }
        throw error(key, "has an invalid value; allowed: \(table.keys.sorted().joined(separator: ", "))")
    }

    public func regularExpression(_ key: String) throws(OptionError) -> RegularExpression? {
        requireUTF8(node(key), key)
        guard let pattern = try value(key, "a regular expression in quotes", { $0 }) else { return nil }
        return try compile(pattern, key, at: node(key)?.place)
    }

    public func regularExpressions(_ key: String) throws(OptionError) -> [RegularExpression] {
        try zip(strings(key), elements(key)).map { pair throws(OptionError) in try compile(pair.0, key, at: pair.1.place) }
    }

    /// Reads headers from a mapping of names to one text each, ascending by name.
    public func headers(_ key: String) throws(OptionError) -> [HeaderOption] {
        let section = try section(key)
        return try section.keys.map { name throws(OptionError) in section.header(name, try section.string(name) ?? "") }
    }

    /// Reads a mapping of header names to lists of values, and returns one header for each value.
    public func headerLists(_ key: String) throws(OptionError) -> [HeaderOption] {
        let section = try section(key)
        var headers: [HeaderOption] = []
        for name in section.keys { headers += try section.strings(name).map { section.header(name, $0) } }
        return headers
    }

    /// The value of `key`, or the content of `key_file`. Both together are an error. An unreadable file makes the options unusable.
    public func bytesOrFile(_ key: String) throws(OptionError) -> [UInt8]? {
        let inline = try bytes(key)
        let path = try string(key + "_file")
        guard inline == nil || path == nil else { throw error(key, "and \(key)_file are both given; allowed: one of them") }
        return inline ?? path.flatMap { content(of: $0, key + "_file") }
    }

    /// Reads a credential from the option `key`, or from the file that `key_file` names. White space around a file's content is trimmed.
    func credential(_ key: String) throws(OptionError) -> String? {
        if try string(key + "_ref") != nil { unsupported("a secret manager", key: key + "_ref") }
        guard try bytesOrFile(key) != nil else { return nil }
        if let inline = try string(key) { return inline }
        return try string(key + "_file").flatMap { text(of: $0, key + "_file") }
    }

    func text(of path: String, _ key: String) -> String? {
        if file.texts[path] == nil { file.texts[path] = content(of: path, key).map(Self.trimmed) }
        return file.texts[path]
    }

    private func content(of path: String, _ key: String) -> [UInt8]? {
        do {
            return try file.content(of: path)
        } catch {
            unreadable(key, error.text)
            return nil
        }
    }

    func conceal(_ text: String) -> Secret {
        ownSecrets.append(Secret(text))
        return Secret(text)
    }

    func header(_ name: String, _ text: String) -> HeaderOption {
        if !HeaderOption.isToken(name) || text.utf8.contains(where: { ($0 < 0x20 && $0 != 0x09) || $0 == 0x7F }) {
            unusable(name, "has a line break or another character that no header may have")
        }
        return HeaderOption(name: name, value: PrivateKeys.isCredentialHeader(name) ? conceal(text) : Secret(text))
    }

    static func trimmed(_ bytes: [UInt8]) -> String {
        let isText = { (byte: UInt8) in !" \t\r\n".utf8.contains(byte) }
        guard let first = bytes.firstIndex(where: isText), let last = bytes.lastIndex(where: isText) else { return "" }
        return String(decoding: bytes[first...last], as: UTF8.self)
    }

    /// Marks the options as unusable if a `!!binary` value is needed as a text, and is none. Replacing its bytes would change the probe.
    private func requireUTF8(_ node: DocumentNode?, _ key: String) {
        guard case .binary(let bytes) = node?.tag, String(validating: bytes, as: UTF8.self) == nil else { return }
        unusable(key, "has a !!binary value that is not UTF-8; allowed: other bytes only in send, expect_bytes and body")
    }

    /// Compiles the patterns of the whole file.
    public var patterns: PatternBudget { file.patterns }

    private func compile(_ pattern: String, _ key: String, at place: TextPlace?) throws(OptionError) -> RegularExpression {
        do {
            return try patterns.compile(pattern)
        } catch {
            guard !patterns.isExhausted, !error.isTooLarge else { throw file.error(place, "\(key): \(PatternBudget.exhaustion)") }
            throw file.error(place, "\(key) is not a regular expression in RE2 syntax: \(error)")
        }
    }
}
