/// The oldest Alertmanager that can run a configuration.
struct AlertmanagerRequirement: Comparable, Sendable {
    /// The minor version: 25 means Alertmanager 0.25.
    let minor: Int
    /// The message for a user with an older Alertmanager. It has no character that a shell expands between quotes.
    let reason: String

    static let base: AlertmanagerRequirement = AlertmanagerRequirement(minor: 25, reason: "These files need Alertmanager 0.25 or later.")
    static let teams: AlertmanagerRequirement = AlertmanagerRequirement(
        minor: 28,
        reason: "Teams needs Alertmanager 0.28 or later. With an older one, send mail to the address of the channel: "
            + "smtp://USER:PASSWORD@HOST:587?from=ADDRESS&to=ADDRESS")
    static let telegramTopic: AlertmanagerRequirement = AlertmanagerRequirement(
        minor: 28, reason: "A topic in Telegram needs Alertmanager 0.28 or later. With an older one, leave out message_thread_id.")

    var version: String { "0.\(minor)" }

    static func < (left: AlertmanagerRequirement, right: AlertmanagerRequirement) -> Bool {
        (left.minor, left.reason) < (right.minor, right.reason)
    }
}
