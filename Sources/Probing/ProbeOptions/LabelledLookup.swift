public import DNSMessages

/// What a target's labels say about its DNS lookup.
///
/// Each `take` function returns what is wrong with a value, or nil.
public struct LabelledLookup: Sendable {
    /// The type of the records.
    public private(set) var type: RecordType = .a
    /// `host` or `host:port`; nil for the node's own resolver.
    public private(set) var server: String?
    /// The values that must be among the records.
    public private(set) var answers: [(text: String, value: RecordValue)] = []

    private static let examples: [String: String] = [
        "A": "192.0.2.1", "AAAA": "2001:db8::1", "CAA": "0 issue ca.example", "CNAME": "www.example.com", "MX": "10 mail.example.com",
        "NS": "ns1.example.com", "SRV": "0 5 5060 sip.example.com",
    ]

    mutating func take(type name: String) -> String? {
        guard let named = RecordType(name: name.uppercased()), named.hasValues else {
            return "allowed: a record type such as A, AAAA, CNAME, MX, NS, TXT, SRV or CAA"
        }
        type = named
        return nil
    }

    mutating func take(server text: String) -> String? {
        guard text.isHostWithOptionalPort else { return "allowed: one host or host:port" }
        server = text
        return nil
    }

    /// Call this after `take(type:)`.
    mutating func take(answers text: String) -> String? {
        let example: String = Self.examples[type.description].map { ", such as \"\($0)\"" } ?? ""
        let allowed: String = "allowed: one value a line, as 'dig +short' prints it\(example)"
        var found: [(text: String, value: RecordValue)] = []
        for (number, line) in text.filledLines {
            guard let value = RecordValue(line, of: type) else { return "its line \(number) is no \(type) record; \(allowed)" }
            found.append((line, value))
        }
        answers = found
        return found.isEmpty ? allowed : nil
    }
}
