/// What a pattern and its groups have matched.
public struct RegularExpressionMatch: Sendable {
    /// The whole match, then each group; nil for a group that took no part.
    public let groups: [ArraySlice<UInt8>?]
    let names: [String]

    /// Replaces `$1`, `${1}`, `$name` and `${name}` by their groups, and `$$` by `$`, as Go's `Regexp.Expand` does.
    ///
    /// A name is as long as possible, so `$1x` means `${1x}`. An unknown group is empty, and a `$` without a name stays.
    public func expand(_ template: [UInt8]) -> [UInt8] {
        let dollar = UInt8(ascii: "$")
        var result = [UInt8]()
        var rest = template[...]
        while let byte = rest.popFirst() {
            if byte == dollar, let name = Self.takeName(&rest) {
                result += group(name) ?? []
                continue
            }
            result.append(byte)
            if byte == dollar, rest.first == dollar { rest.removeFirst() }
        }
        return result
    }

    /// Expands the group references in a string template. Bytes of a group that are not UTF-8 become U+FFFD.
    public func expand(_ template: String) -> String { String(decoding: expand(Array(template.utf8)), as: UTF8.self) }

    private static func takeName(_ rest: inout ArraySlice<UInt8>) -> String? {
        let braces = rest.first == UInt8(ascii: "{") ? 1 : 0
        let name = rest.dropFirst(braces).prefix { (0x61...0x7A).contains($0 | 0x20) || "_0123456789".utf8.contains($0) }
        guard !name.isEmpty, braces == 0 || rest[name.endIndex...].first == UInt8(ascii: "}") else { return nil }
        rest = rest[(name.endIndex + braces)...]
        return String(decoding: name, as: UTF8.self)
    }

    private func group(_ name: String) -> ArraySlice<UInt8>? {
        if let number = Int(name), String(number) == name { return number < groups.count ? groups[number] : nil }
        return zip(names, groups).first { $0 == name && $1 != nil }?.1
    }
}
