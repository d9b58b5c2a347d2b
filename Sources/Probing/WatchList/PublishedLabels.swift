/// The rules for a target's labels in the metrics.
public enum PublishedLabels {
    public static let maximumCount = 64
    public static let maximumNameBytes = 256
    public static let maximumValueBytes = 1_024

    /// Labels of the exporter's own metrics. A list's label of that name gets the prefix `exported_`, as in Prometheus.
    static let reservedNames = ["address", "cluster", "from", "le", "member", "quantile", "reason", "role", "state", "to"]

    /// The names in the metrics, in the same order.
    ///
    /// - Parameter written: ascending, no name twice.
    public static func names(for written: [String]) -> [String] {
        var taken = Set(written)
        return written.map { original in
            var name = plainName(original)
            while reservedNames.contains(name) || (name != original && taken.contains(name)) { name = "exported_" + name }
            taken.insert(name)
            return name
        }
    }

    /// The name with `_` for each character that older versions of Prometheus do not allow.
    static func plainName(_ name: String) -> String {
        let isPlain = name.utf8.allSatisfy(isNameByte) && !(0x30...0x39).contains(name.utf8.first ?? 0x30)
        guard !isPlain else { return name }
        let plain = String(name.unicodeScalars.map { $0.isASCII && isNameByte(UInt8($0.value)) ? Character($0) : "_" })
        return (0x30...0x39).contains(plain.utf8.first ?? 0x30) ? "_" + plain : plain
    }

    private static func isNameByte(_ byte: UInt8) -> Bool {
        switch byte {
        case 0x30...0x39, 0x41...0x5A, 0x61...0x7A, 0x5F: true
        default: false
        }
    }
}
