public import ClusterHealth
import DocumentFiles
import ProbeOptions
public import RegularExpressions

/// The labels that configure a target, such as `quorum_title`. Files and imports check theirs here.
public enum SettingLabel {
    private static let publication: String = "quorum_public"
    private static let prefix: String = "quorum_"
    private static let names: [String] =
        (WarningSetting.allCases.map(\.rawValue) + ["quorum_group", "quorum_key", "quorum_title", publication, Target.probersLabel]
        + [Dependencies.label, OwnHolds.label, ResponseHistogram.label, Target.unmaskedName.name] + Target.Check.allCases.map(\.rawValue))
        .sorted()

    /// Whether the label is a setting, or may be a mistyped one. Most labels are neither, and this quick test saves all others for them.
    static func mayConcern(_ label: Target.Label) -> Bool {
        let name: Span<UInt8> = label.name.utf8.span
        for position in 0..<min(3, name.count) where name[position] | 0x20 == UInt8(ascii: "q") { return true }
        return unprefixed(label) != nil
    }

    /// The check that a label is named after, if only `quorum_` is missing. Other names, such as `method`, are common as ordinary labels.
    private static func unprefixed(_ label: Target.Label) -> Target.Check? {
        guard let first = label.name.utf8.first, first == UInt8(ascii: "h") || first == UInt8(ascii: "d") else { return nil }
        switch label.name {
        case "header", "headers": return label.value.contains(":") ? .headers : nil
        case "dns_type": return .dnsType
        case "dns_answer": return .dnsAnswer
        default: return nil
        }
    }

    /// The error for a setting that does not exist, or for a check or a histogram with a bad value; nil otherwise. A warning would not be
    /// enough, because a target without its check would look healthy.
    ///
    /// - Parameters:
    ///   - all: the target's labels, because the type of its DNS records decides which answers are valid.
    ///   - patterns: the budget of the whole list.
    public static func error(
        in label: Target.Label, among all: @autoclosure () -> [Target.Label], patterns: PatternBudget = PatternBudget()
    ) -> String? {
        guard let check = label.check else { return unknownSetting(label) ?? invalidBounds(label) }
        let context: [Target.Label] = check == .dnsAnswer ? all().filter { $0.check == .dnsType } : []
        // A wrong type has its own error.
        guard TargetChecks(context).errors.isEmpty else { return nil }
        return TargetChecks(context + [label], patterns: patterns).errors.first
    }

    /// The warning about a label that looks like a setting and has no effect; nil for any other label.
    public static func complaint(about label: Target.Label) -> String? {
        unknownSetting(label)
            ?? allowedInstead(of: label).map { "the label \(label.name) is ignored, because it is \(label.value.quoted); allowed: \($0)" }
    }

    /// Whether the label is surely meant as a check, and is none. This asks for more likeness than a hint does, because it stops the probes
    /// of an imported target, and a label such as `quorum_state` or `quorum_status_page` may belong to the user's own service.
    public static func isMistypedCheck(_ label: Target.Label) -> Bool {
        guard !names.contains(label.name), let check = meant(by: label), Target.Check(rawValue: check) != nil else { return false }
        let written: String = label.name.lowercased()
        let hasSwappedLetters: Bool = written.sorted() == check.sorted()
        let toleratedEdits: Int = (check.count - prefix.count) / 4
        return hasSwappedLetters || NearestName.edits(from: written, to: check) <= toleratedEdits
    }

    /// Whether the label is no setting, and looks like one whose value is a secret.
    public static func isMistypedSecret(_ label: Target.Label) -> Bool {
        !names.contains(label.name) && meant(by: label).flatMap { Target.Check(rawValue: $0) }?.isSecret == true
    }

    /// The warning about a check that works, but perhaps not as its writer expects; nil for any other label.
    public static func advice(about label: Target.Label) -> String? {
        if let check = unprefixed(label), check != .headers {
            return "the label \(label.name) does not change the probe; did you mean \(check.rawValue)?"
        }
        guard [.body, .forbiddenBody].contains(label.check) else { return nil }
        let isPattern: Bool = label.value.hasPrefix("pat(") || (label.value.hasPrefix("*") && label.value.hasSuffix("*"))
        if isPattern { return "the label \(label.name) is plain text, so * is no wildcard in it" }
        if looksLikeRegularExpression(label.value) {
            return "the label \(label.name) is plain text, and no regular expression. For one, use a module's "
                + (label.check == .body ? "fail_if_body_not_matches_regexp" : "fail_if_body_matches_regexp")
        }
        guard label.value.last?.isNewline == true else { return nil }
        return "the label \(label.name) ends with a line feed, so it matches only at the end of a line; write >- or |- instead of > or |"
    }

    /// Whether the text has typical syntax of a regular expression. A `|` after a space does not count, because of page titles such as
    /// `Home | Shop`.
    private static func looksLikeRegularExpression(_ text: String) -> Bool {
        guard text.utf8.contains(where: #"^|(.\["#.utf8.contains) else { return false }
        let signs: [String] = ["(?", ".*", ".+", #"\d"#, #"\s"#, #"\w"#, #"\b"#, #"\."#, "[0-9", "[a-z", "[A-Z"]
        return text.hasPrefix("^") || (text.contains("|") && !text.contains(" |")) || signs.contains { text.contains($0) }
    }

    private static func unknownSetting(_ label: Target.Label) -> String? {
        guard mayConcern(label), names.position(of: label.name) == nil else { return nil }
        let hint: String? = meant(by: label).map { "did you mean \($0)?" }
        guard label.isSetting || hint != nil else { return nil }
        return "the label \(label.name.quoted) is no known setting; " + (hint ?? "known are \(names.joined(separator: ", "))")
    }

    /// A warning would not be enough, because an alert that reads a missing histogram never fires.
    private static func invalidBounds(_ label: Target.Label) -> String? {
        guard label.name == ResponseHistogram.label else { return nil }
        return allowedInstead(of: label).map { "the label \(label.name) is \(label.value.quoted); allowed: \($0)" }
    }

    private static func allowedInstead(of label: Target.Label) -> String? {
        if label.name == publication { return ["true", "false"].contains(label.value.lowercased()) ? nil : "true, false" }
        if label.name == Target.unmaskedName.name { return ["true", "false"].contains(label.value) ? nil : "true, false" }
        if label.name == Target.probersLabel {
            return Target.proberNames(in: label.value) == nil ? #"names of voters, such as "a,b""# : nil
        }
        if label.name == OwnHolds.label {
            guard OwnHolds.milliseconds(in: label.value) == nil else { return nil }
            return "a duration such as 90s or 10m, from 0s to \(DurationText.format(OwnHolds.longest))"
        }
        if label.name == ResponseHistogram.label {
            guard ResponseHistogram.bounds(in: label.value) == nil else { return nil }
            return "true, false, or up to \(ResponseHistogram.maximumBounds) ascending durations in whole milliseconds from 1ms to "
                + "\(DurationText.format(ResponseHistogram.highestBound)), such as \"100ms,300ms,1s\""
        }
        return WarningSetting(rawValue: label.name).flatMap { $0.accepts(label.value) ? nil : $0.allowed }
    }

    private static func meant(by label: Target.Label) -> String? {
        guard label.isSetting else {
            // An ordinary label would publish the headers' secrets.
            if unprefixed(label) == .headers { return Target.Check.headers.rawValue }
            // The typo may be in the prefix `quorum_`.
            guard mayConcern(label) else { return nil }
            return names.first { NearestName.edits(from: label.name.lowercased(), to: $0) <= 2 }
        }
        let word: String = label.name.dropFirst(prefix.count).lowercased()
        let words: [String] = names.map { String($0.dropFirst(prefix.count)) }
        let related: [String] = words.filter { $0.split(separator: "_").first == word.split(separator: "_").first }
        return (NearestName.of(word, among: related) ?? related.first ?? NearestName.of(word, among: words)).map { prefix + $0 }
    }
}
