// The owner of an entry is its labels `team` and `severity`, which say who hears of an outage.
extension Target {
    /// What the name of a further target ends with, if its entry repeats another one for somebody else: `#TEAM#SEVERITY`, without a label
    /// that the target lacks.
    public var ownerSuffix: String { ["team", "severity"].compactMap(label).map { "#" + $0 }.joined() }

    /// Whether the name ends with `ownerSuffix`.
    public var isFurther: Bool { !ownerSuffix.isEmpty && name.hasSuffix(ownerSuffix) }

    /// Equal for the targets of one owner.
    var owner: String { (label("team") ?? "") + "\n" + (label("severity") ?? "") }

    /// A hash of `owner`, which is stored. Its highest bit tells it from a `TargetID`.
    var ownerKey: UInt64 { NameKey.of(owner) | 1 << 63 }

    /// An imported target's name without `@JOB`, which it gets if another target has the name.
    var nameWithoutJob: String { name.hasSuffix("@" + source) ? String(name.dropLast(source.count + 1)) : name }

    /// The plain name of an imported target: its name without `@JOB` and `ownerSuffix`.
    var unqualifiedName: String {
        let rest: String = nameWithoutJob
        let suffix: String = ownerSuffix
        // A team may have the name of the module, with which the plain name ends.
        return rest.hasSuffix(suffix == "#" + module ? suffix + suffix : suffix) ? String(rest.dropLast(suffix.count)) : rest
    }
}
