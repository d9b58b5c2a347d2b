/// Selects the targets that have all of the given labels. Commands, plans, windows, reports and the API all use this selector.
///
///     TargetSelector([Target.Label(name: "role", value: "db")]).matches(target)
///
/// A label's name may be given as the user wrote it, or as it appears in the metrics. The label `member` matches the target's name. A value
/// with a secret also matches its `MaskedName`.
public struct TargetSelector: Sendable {
    private let labels: [Target.Label]

    /// - Parameter labels: the required labels. An empty array selects all targets.
    public init(_ labels: [Target.Label]) { self.labels = labels }

    public func matches(_ target: Target) -> Bool {
        labels.allSatisfy { label in
            func isMeant(_ value: String) -> Bool { MaskedName.isForm(value, of: label.value) }
            return target.label(label.name).map(isMeant) == true || (label.name == "member" && isMeant(target.name))
        }
    }

    /// Whether both selectors require the same labels, comparing the labels by their exported names.
    func isSame(as other: TargetSelector) -> Bool { exported == other.exported }

    private var exported: [String] {
        labels.map { "\($0.name == "member" ? $0.name : Target.Label.exportedName($0.name))=\($0.value)" }.sorted()
    }
}

extension Target {
    /// The value of a label, or nil if the target lacks it. `wanted` is the label's name as the user wrote it, or as it is in the metrics.
    ///
    /// A secret check gives only its mask, so that no client can test a guess with a selector.
    public func label(_ wanted: String) -> String? {
        func stored(_ name: String) -> String? {
            labels.first { $0.name == name }.map { $0.check?.isSecret == true ? $0.withMaskedCheck.value : $0.value }
        }
        if let value = stored(wanted) { return value }
        var candidate: String = Label.exportedName(wanted)
        guard candidate != wanted else { return nil }
        // When a label's name collided with another, it was stored with the prefix `exported_`, repeated until the name was free. So look
        // for the stored name with the most prefixes.
        var found: String?
        while let value = stored(candidate) {
            found = value
            candidate = Label.prefix + candidate
        }
        return found ?? (wanted == "member" ? name : nil)
    }
}

extension Target.Label {
    /// The prefix for a label name that is reserved or already taken, as in Prometheus.
    public static let prefix: String = "exported_"
    /// The labels of the exporter's own metrics.
    public static let reservedNames: [String] = ["address", "cluster", "from", "le", "member", "quantile", "reason", "role", "state", "to"]

    /// The label name with `_` in place of each character that older versions of Prometheus do not allow.
    public static func plainName(_ name: String) -> String {
        let bytes: Span<UInt8> = name.utf8.span
        var isPlain: Bool = !bytes.isEmpty && !(0x30...0x39).contains(bytes[0])
        for position in bytes.indices where !isNameByte(bytes[position]) { isPlain = false }
        guard !isPlain else { return name }
        let plain = String(name.unicodeScalars.map { $0.isASCII && isNameByte(UInt8($0.value)) ? Character($0) : "_" })
        return (0x30...0x39).contains(plain.utf8.first ?? 0x30) ? "_" + plain : plain
    }

    /// The name that a label has in the exporter's metrics, unless another label already has that name.
    fileprivate static func exportedName(_ name: String) -> String {
        // The exporter keeps `job` and `instance` as they are. Only Prometheus adds the prefix to them.
        if name == "exported_job" || name == "exported_instance" { return String(name.dropFirst(prefix.count)) }
        return reservedNames.contains(name) ? prefix + name : plainName(name)
    }

    private static func isNameByte(_ byte: UInt8) -> Bool {
        switch byte {
        case 0x30...0x39, 0x41...0x5A, 0x61...0x7A, 0x5F: true
        default: false
        }
    }
}
