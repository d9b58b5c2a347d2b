import ClusterHealth
import StatusDocuments

/// An active silence, or one that is to be created.
struct Silence: Equatable, Sendable {
    /// Empty until Alertmanager has it.
    var id: String = ""
    var matchers: [Matcher]
    var author: String
    var comment: String
    /// Both are by the clock of its Alertmanager, which sets the start.
    var start: Timestamp = Timestamp(milliseconds: 0)
    var end: Timestamp

    /// As in Alertmanager's API.
    struct Matcher: Codable, Hashable, Sendable {
        var name: String
        var value: String
        var isRegex: Bool = false
        var isEqual: Bool = true
    }

    /// The targets or members that it is limited to; nil unless it lists them.
    var members: [String]? { matchers.first { $0.name == "member" && $0.isEqual }?.literals }

    var alertName: String? { matchers.first { $0.name == "alertname" && $0.isEqual && !$0.isRegex }?.value }

    /// Whether it ends with the outage that it was made for.
    var isForOneOutage: Bool { matchers.contains { $0.isEqual && ($0.name == "since" || $0.name == "incident") } }

    /// Whether `alerts silence` has made it, in the cluster with this `AlertSender.ownOrRules`.
    func isMade(by cluster: Target.Label) -> Bool { matchers.contains(Matcher(name: cluster.name, value: cluster.value, isRegex: true)) }

    func isCopy(of other: Silence) -> Bool { matchers == other.matchers && author == other.author && comment == other.comment }
}

extension Silence.Matcher {
    private static let special: String.UnicodeScalarView = #"\.+*?()|[]{}^$"#.unicodeScalars

    /// Matches exactly these values.
    init(_ name: String, anyOf values: [String]) {
        let distinct: [String] = Set(values).sorted()
        guard distinct.count > 1 else {
            self.init(name: name, value: distinct.first ?? "")
            return
        }
        let escaped: [String] = distinct.map { $0.unicodeScalars.map { Self.special.contains($0) ? "\\\($0)" : "\($0)" }.joined() }
        self.init(name: name, value: escaped.joined(separator: "|"), isRegex: true)
    }

    /// The values that it compares with; nil for a pattern that is more than a list.
    var literals: [String]? {
        guard isRegex else { return [value] }
        var (found, isEscaped): ([String], Bool) = ([""], false)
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
