/// The texts for one value of the label `reason`. `WordsTests` checks that the status page and the dashboards use the same texts.
public struct CauseRow: Sendable {
    public let reason: String
    /// The short form, for lists and tables.
    public let phrase: String
    /// What follows "is down:" in a notification.
    public let clause: String
    /// What to do. Nil if only the service's own log can tell more.
    public var advice: String?

    /// The rows for the failure reasons of targets. A reason that is not listed here is shown as it is.
    public static let ofTargets: [CauseRow] = [
        CauseRow(
            reason: "silent", phrase: "timed out", clause: "the probe timed out",
            advice: "Check the machine and the network, including a shared uplink of the probers."),
        CauseRow(reason: "refused", phrase: "connection refused", clause: "connection refused", advice: "Start the service."),
        CauseRow(reason: "closed", phrase: "connection closed", clause: "connection closed without a response"),
        CauseRow(
            reason: "unreachable", phrase: "host unreachable", clause: "host unreachable",
            advice: "Check the routes and the network, including a shared uplink of the probers."),
        CauseRow(
            reason: "name not found", phrase: "name not found", clause: "its DNS name does not exist",
            advice: "Check the name in the list, and then DNS."),
        CauseRow(
            reason: "name blocked", phrase: "name blocked", clause: "its DNS name is blocked",
            advice: "Allow the name in your DNS filter, or remove it from the nodes' hosts file."),
        CauseRow(
            reason: "name server silent", phrase: "DNS timed out", clause: "the DNS lookup failed",
            advice: "Check the DNS resolvers of the nodes."),
        CauseRow(
            reason: "certificate", phrase: "certificate not valid", clause: "its certificate is not valid",
            advice: "Renew it, correct the address in the list, or install its CA on the nodes.\n`curl` on a node says which."),
        CauseRow(
            reason: "no HTTP", phrase: "no HTTP response", clause: "its response is not HTTP", advice: "Check the address in the list."),
    ]

    public static let ofMembers: [CauseRow] = [
        CauseRow(reason: "silent", phrase: "timed out", clause: "heartbeats timed out"),
        CauseRow(reason: "refused", phrase: "connection refused", clause: "connection refused"),
        CauseRow(reason: "closed", phrase: "connections closed", clause: "its connections closed"),
        CauseRow(reason: "stopped", phrase: "shut down", clause: "it was shut down"),
    ]

    /// The text for a flapping member that responds again. Such a member can count as down for another minute, and it would mislead to show
    /// why it went down during that minute.
    public static let flappingPredicate: String = "flapping, and responds again"

    /// The text that follows "is down:" instead of `clause`, once the member responds again.
    public static func ofReturn(isFlapping: Bool) -> String { isFlapping ? "it is \(flappingPredicate)" : "it responds again" }

    public static func ofTarget(_ reason: String) -> CauseRow {
        ofTargets.first { $0.reason == reason }
            ?? CauseRow(reason: reason, phrase: reason, clause: reason.hasPrefix("status ") ? "it responds with \(reason)" : reason)
    }
}

extension Words {
    /// A value of the label `reason`, in words that can stand alone.
    public static func failure(_ label: String) -> String { CauseRow.ofTarget(label).phrase }

    /// A value of the label `reason`, for narrow columns. The label is shown as it is, except that "silent" is reworded as a timeout.
    public static func reason(_ label: String) -> String { label.hasSuffix("silent") ? failure(label) : label }
}
