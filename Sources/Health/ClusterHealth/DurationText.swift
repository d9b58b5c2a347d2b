/// Durations as Prometheus writes them: `100ms`, `1s`, `1m30s`, `2w`. Fractions such as `1.5s` are read too.
///
/// Each replica reads the label `quorum_alert_for` with `parse`, so a change of what it accepts needs a new `FeatureLevel`.
public enum DurationText {
    /// The units, the greatest first, in milliseconds.
    private static let units: [(name: String, milliseconds: Int64)] = [
        ("y", 31_536_000_000), ("w", 604_800_000), ("d", 86_400_000), ("h", 3_600_000), ("m", 60_000), ("s", 1_000), ("ms", 1),
    ]

    /// The maximum number of digits on each side of a number's decimal point.
    private static let maximumDigits = 9

    /// Reads numbers with units, each unit at most once and the greatest first. Nil for anything else, and for parts of a millisecond.
    public static func parse(_ text: String) -> Duration? {
        var rest = Substring(text)
        var total: Int128 = 0
        var nextUnit = 0
        guard !rest.isEmpty else { return nil }
        while !rest.isEmpty {
            let number = rest.prefix { ("0"..."9").contains($0) || $0 == "." }
            rest = rest.dropFirst(number.count)
            let name = rest.prefix { ("a"..."z").contains($0) }
            rest = rest.dropFirst(name.count)
            let parts: [Substring] = number.split(separator: ".", omittingEmptySubsequences: false)
            guard parts.count <= 2, parts.allSatisfy({ (1...maximumDigits).contains($0.count) }), let digits = Int128(parts.joined()),
                let unit = units.firstIndex(where: { $0.name == name }), unit >= nextUnit
            else { return nil }
            let scale: Int128 = parts.dropFirst().joined().reduce(1) { scale, _ in scale * 10 }
            let scaled: Int128 = digits * Int128(units[unit].milliseconds)
            guard scaled.isMultiple(of: scale) else { return nil }
            total += scaled / scale
            nextUnit = unit + 1
        }
        return Int64(exactly: total).map { .milliseconds($0) }
    }

    /// Writes what `parse` reads, in days and smaller units; what is below a millisecond is cut off.
    public static func format(_ duration: Duration) -> String {
        var rest = duration.components.seconds * 1_000 + duration.components.attoseconds / 1_000_000_000_000_000
        guard rest > 0 else { return "0s" }
        var text = ""
        for unit in units.drop(while: { $0.name != "d" }) {
            if rest >= unit.milliseconds { text += "\(rest / unit.milliseconds)\(unit.name)" }
            rest %= unit.milliseconds
        }
        return text
    }
}
