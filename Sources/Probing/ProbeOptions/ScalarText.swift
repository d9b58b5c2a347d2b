/// Parses scalars as the Go libraries behind Prometheus's formats do. Each function returns nil for an invalid text.
enum ScalarText {
    /// Whether the text seems to use a shell variable: it contains `${NAME}`, or consists of `$NAME` in capitals.
    static func hasVariable(_ text: String) -> Bool {
        text.split(separator: "$", omittingEmptySubsequences: false).dropFirst().contains { rest in
            let name: Substring = rest.drop { $0 == "{" }.prefix { $0.isLetter || $0.isNumber || $0 == "_" }
            guard name.first?.isNumber == false else { return false }
            return rest.first == "{" ? rest.contains("}") : text == "$" + name.uppercased()
        }
    }

    private static let nanoseconds: [Substring: Double] = [
        "ns": 1, "us": 1e3, "µs": 1e3, "μs": 1e3, "ms": 1e6, "s": 1e9, "m": 60e9, "h": 3_600e9,
    ]
    private static let bytes: [Substring: Double] = [
        "B": 1, "KB": 0x1p10, "MB": 0x1p20, "GB": 0x1p30, "TB": 0x1p40, "PB": 0x1p50, "EB": 0x1p60,
        "KiB": 0x1p10, "MiB": 0x1p20, "GiB": 0x1p30, "TiB": 0x1p40, "PiB": 0x1p50, "EiB": 0x1p60,
    ]

    /// Parses an integer, also in the forms `1_000`, `0x40`, `0o17`, `017`, `0b11` and `200.0`.
    static func integer(_ text: String) -> Int? {
        let digits = text.filter { $0 != "_" }
        for (prefix, radix) in [("0x", 16), ("0o", 8), ("0b", 2), ("0", 8)] where digits.hasPrefix(prefix) {
            if let number = Int(digits.dropFirst(prefix.count), radix: radix), number >= 0 { return number }
        }
        return Int(digits) ?? Double(digits).flatMap { Int(exactly: $0) }
    }

    static func duration(_ text: String) -> Duration? { quantity(text, units: nanoseconds).map { .nanoseconds($0) } }

    static func size(_ text: String) -> Int? { quantity(text, units: bytes) }

    /// A signed sum of decimal numbers with units, such as `1m30.5s`. Only zero needs no unit.
    private static func quantity(_ text: String, units: [Substring: Double]) -> Int? {
        var rest = text.dropFirst(text.hasPrefix("-") || text.hasPrefix("+") ? 1 : 0)
        if rest == "0" { return 0 }
        var sum = 0.0
        repeat {
            let digits = rest.prefix { "0123456789.".contains($0) }
            let unit = rest[digits.endIndex...].prefix { !"0123456789.".contains($0) }
            guard let number = Double(digits), let factor = units[unit] else { return nil }
            sum += number * factor
            rest = rest[unit.endIndex...]
        } while !rest.isEmpty
        return Int(exactly: (text.hasPrefix("-") ? -sum : sum).rounded())
    }
}
