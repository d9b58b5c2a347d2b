import DNSMessages

/// Says which expected value is not among a name's records. A probe's detail is cut short, so the value comes first, and then the records
/// that are most like it.
struct RecordMismatch {
    let detail: String

    /// The most characters of one value, so that the missing value and the closest record both fit into the detail.
    private static let longestValue: Int = 120
    /// How many characters of a longer value are shown at its beginning, and before the first difference.
    private static let context: Int = 20

    private struct Record {
        let text: String
        /// The text in the form that is compared.
        let plain: String
        /// How many characters at the beginning of `plain`, and at its end, the missing value has too.
        let sameStart: Int
        let sameEnd: Int

        init(_ text: String, value: RecordValue?, missing: RecordValue) {
            let own: String = value?.text ?? text
            self.text = text
            plain = own
            sameStart = zip(own.utf8, missing.text.utf8).prefix { $0.0 == $0.1 }.count
            sameEnd = zip(own.utf8.reversed(), missing.text.utf8.reversed()).prefix { $0.0 == $0.1 }.count
        }
    }

    /// Returns nil if all expected values are among the records.
    init?(expected: [(text: String, value: RecordValue)], found texts: [String], of type: RecordType) {
        let values: [RecordValue?] = texts.map { RecordValue($0, of: type) }
        let present: Set<RecordValue?> = Set(values)
        let absent: [(text: String, value: RecordValue)] = expected.filter { !present.contains($0.value) }
        guard let missing = absent.first else { return nil }
        let records: [Record] = zip(texts, values).map { Record($0, value: $1, missing: missing.value) }.sorted {
            $0.sameStart + $0.sameEnd > $1.sameStart + $1.sameEnd
        }
        let wanted: String = Self.excerpt(missing.text, plain: missing.value.text, around: records.first?.sameStart ?? 0)
        let others: String = absent.count > 1 ? " and \(absent.count - 1) more" : ""
        let shown: [String] = records.map { Self.excerpt($0.text, plain: $0.plain, around: $0.sameStart) }
        detail = "missing: \(wanted)\(others); \(type) records: \(shown.joined(separator: ", "))"
    }

    /// The whole text if it is short. Otherwise its beginning, and the part around its first difference.
    private static func excerpt(_ text: String, plain: String, around difference: Int) -> String {
        guard text.count > longestValue else { return text }
        let skips: Bool = difference > 3 * context
        let part: String = skips ? "\(plain.prefix(context))…\(plain.dropFirst(difference - context))" : plain
        return part.count > longestValue ? "\(part.prefix(longestValue - 1))…" : part
    }
}
