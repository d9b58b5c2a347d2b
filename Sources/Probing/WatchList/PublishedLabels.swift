import ClusterHealth

/// The rules for a target's labels in the metrics.
public enum PublishedLabels {
    public static let maximumCount = 64
    public static let maximumNameBytes = 256
    public static let maximumValueBytes = 1_024

    /// The longest value of a label in a target file.
    static func longestValue(of label: Target.Label) -> Int {
        label.check?.level == FeatureLevel.requests ? Target.Check.maximumBytes : maximumValueBytes
    }

    /// The names that the labels have in the metrics, in the order of `written`.
    ///
    /// - Parameter written: the labels' names as written, ascending and without duplicates.
    public static func names(for written: [String]) -> [String] {
        let isRenamed: (String) -> Bool = { Target.Label.plainName($0) != $0 || Target.Label.reservedNames.contains($0) }
        guard written.contains(where: isRenamed) else { return written }
        var taken = Set(written)
        return written.map { original in
            var name = Target.Label.plainName(original)
            while Target.Label.reservedNames.contains(name) || (name != original && taken.contains(name)) {
                name = Target.Label.prefix + name
            }
            taken.insert(name)
            return name
        }
    }
}
