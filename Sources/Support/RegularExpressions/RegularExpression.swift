import CRE2

/// A pattern in Go's syntax, matched against bytes in linear time by RE2.
///
///     let pattern = try RegularExpression("TOKEN ([0-9a-f]+)")
///     pattern.matches(line)
///     pattern.firstMatch(in: line)?.expand(Array("ECHO ${1}".utf8))
///
/// It is `Sendable` because RE2 allows concurrent searches, and nothing changes after `init`.
@safe public final class RegularExpression: @unchecked Sendable {
    public let pattern: String
    private let compiled: OpaquePointer
    /// The names of the capture groups, indexed from group 0. An unnamed group has an empty name.
    private let groupNames: [String]

    /// Why a pattern is invalid. It does not repeat the pattern.
    public struct SyntaxError: Error, Equatable, CustomStringConvertible {
        public let description: String
    }

    public init(_ pattern: String) throws(SyntaxError) {
        let bytes = Self.withPythonGroupNames(pattern)
        let compiled: OpaquePointer = unsafe cre2_compile(bytes, bytes.count)
        let error = unsafe String(cString: cre2_error(compiled))
        guard error.isEmpty else {
            unsafe cre2_free(compiled)
            throw SyntaxError(description: String(error.prefix { $0 != ":" }))
        }
        self.pattern = pattern
        unsafe self.compiled = compiled
        let groups = unsafe cre2_group_count(compiled)
        groupNames = (0...groups).map { unsafe String(cString: cre2_group_name(compiled, $0)) }
    }

    deinit { unsafe cre2_free(compiled) }

    /// A search takes at most about this many steps for each byte.
    public var programSize: Int { unsafe Int(cre2_program_size(compiled)) }

    /// Whether the pattern matches anywhere in the text.
    public func matches(_ text: String) -> Bool { matches(Array(text.utf8)) }

    /// Whether the pattern matches anywhere in the bytes. As in Go, each byte that is not UTF-8 counts as U+FFFD.
    public func matches(_ bytes: [UInt8]) -> Bool {
        let text = RepairedText(bytes).bytes
        return unsafe cre2_search(compiled, text, text.count, nil, 0)
    }

    /// The leftmost match with its groups.
    public func firstMatch(in bytes: [UInt8]) -> RegularExpressionMatch? {
        let text = RepairedText(bytes)
        var bounds = [Int](repeating: -1, count: 2 * groupNames.count)
        guard unsafe cre2_search(compiled, text.bytes, text.bytes.count, &bounds, Int32(groupNames.count)) else { return nil }
        let groups = stride(from: 0, to: bounds.count, by: 2).map { index -> ArraySlice<UInt8>? in
            bounds[index] < 0 ? nil : bytes[text.originalOffset(bounds[index])..<text.originalOffset(bounds[index + 1])]
        }
        return RegularExpressionMatch(groups: groups, names: groupNames)
    }

    /// Respells `(?<name>` as `(?P<name>`, because RE2 before 2023 knows only the latter.
    private static func withPythonGroupNames(_ pattern: String) -> [UInt8] {
        // Escapes and character classes are copied whole, because a parenthesis in them opens no group.
        var result = [UInt8]()
        var rest = Array(pattern.utf8)[...]
        var isInClass = false
        func length(through end: String) -> Int? { rest.firstRange(of: end.utf8).map { $0.upperBound - rest.startIndex } }
        while !rest.isEmpty {
            var count = 1
            if rest.starts(with: "\\".utf8) {
                count = rest.starts(with: "\\Q".utf8) ? length(through: "\\E") ?? rest.count : 2
            } else if isInClass {
                if rest.starts(with: "[:".utf8), rest.prefix("[:^xdigit:]".count).contains(":]".utf8) { count = length(through: ":]") ?? 1 }
                isInClass = !rest.starts(with: "]".utf8)
            } else if let opening = ["[^]", "[]", "["].first(where: { rest.starts(with: $0.utf8) }) {
                count = opening.count
                isInClass = true
            } else if rest.starts(with: "(?<".utf8) {
                result += "(?P".utf8
                rest = rest.dropFirst(2)
            }
            result += rest.prefix(count)
            rest = rest.dropFirst(count)
        }
        return result
    }
}
