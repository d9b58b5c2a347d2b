import ClusterHealth
public import StatusDocuments

/// An active silence, or one that is to be created.
public struct Silence: Equatable, Sendable {
    /// The silence's ID. Empty until Alertmanager has created the silence.
    public var id: String
    public var matchers: [Matcher]
    public var author: String
    public var comment: String
    /// `start` and `end` are by the clock of the silence's Alertmanager, which sets the start.
    var start: Timestamp
    public var end: Timestamp

    /// A matcher, in the form of Alertmanager's API.
    public struct Matcher: Codable, Equatable, Sendable {
        var name: String
        var value: String
        var isRegex: Bool
        var isEqual: Bool

        public init(name: String, value: String, isRegex: Bool = false, isEqual: Bool = true) {
            self.name = name
            self.value = value
            self.isRegex = isRegex
            self.isEqual = isEqual
        }
    }

    public init(
        id: String = "", matchers: [Matcher] = [], author: String, comment: String, start: Timestamp = Timestamp(milliseconds: 0),
        end: Timestamp
    ) {
        self.id = id
        self.matchers = matchers
        self.author = author
        self.comment = comment
        self.start = start
        self.end = end
    }

    /// The targets, members or other subjects that the silence is limited to. Nil unless a matcher lists them literally.
    var members: [String]? {
        let label: String = Alert.subjectLabel(of: alertName ?? "")
        return matchers.first { $0.name == label && $0.isEqual }?.literals
    }

    var alertName: String? { matchers.first { $0.name == "alertname" && $0.isEqual && !$0.isRegex }?.value }

    /// Whether the silence matches only the outage that it was made for.
    var isForOneOutage: Bool { matchers.contains { $0.isEqual && !$0.value.isEmpty && ($0.name == "since" || $0.name == "incident") } }

    /// Whether this cluster's `alerts silence` created the silence.
    func isMade(by sender: AlertSender) -> Bool {
        matchers.contains(Matcher(name: sender.ownOrRules.name, value: sender.ownOrRules.value, isRegex: true))
    }

    public func isCopy(of other: Silence) -> Bool { matchers == other.matchers && author == other.author && comment == other.comment }
}

extension Silence.Matcher {
    private static let special: String.UnicodeScalarView = #"\.+*?()|[]{}^$"#.unicodeScalars

    /// Creates a matcher that matches exactly `values`.
    init(_ name: String, anyOf values: [String]) {
        let distinct: [String] = values.distinct
        guard distinct.count > 1 else {
            self.init(name: name, value: distinct.first ?? "")
            return
        }
        let escaped: [String] = distinct.map { $0.unicodeScalars.map { Self.special.contains($0) ? "\\\($0)" : "\($0)" }.joined() }
        self.init(name: name, value: escaped.joined(separator: "|"), isRegex: true)
    }

    /// The literal values that the matcher compares with. Nil if its pattern is more than a list of alternatives.
    var literals: [String]? {
        guard isRegex else { return [value] }
        var found: [String] = [""]
        var isEscaped: Bool = false
        for scalar in value.unicodeScalars {
            if !isEscaped, scalar == "\\" {
                isEscaped = true
            } else if !isEscaped, scalar == "|" {
                found.append("")
            } else if isEscaped == Self.special.contains(scalar) {
                found[found.count - 1].unicodeScalars.append(scalar)
                isEscaped = false
            } else {
                return nil
            }
        }
        return isEscaped ? nil : found
    }
}
