public import ClusterHealth
import RaftCore

/// One call of Alertmanager's API. Whoever carries it out calls `Delivery.finish` exactly once, within `timeout`.
public struct DeliveryRequest: Equatable, Sendable {
    /// A position in `--alert.alertmanager`.
    public let alertmanager: Int
    public let action: Action
    /// Unique for its Alertmanager.
    let number: UInt64

    public static let timeout: Duration = .seconds(10)

    public enum Action: Equatable, Sendable {
        /// Without alerts, it only asks whether posts arrive.
        case post([Posting])
        /// Lists the sender's alerts that are not resolved: those of some names, or all.
        case read(AlertSender, only: [Alert.Name]?)
        /// Reads its counters, its configuration and its peers. The targets decide which of its receivers can be paged.
        case inspect(AlertSender, targets: [Target])
    }
}

/// An alert with the times that it has in a request, by Alertmanager's clock.
public struct Posting: Equatable, Sendable {
    public let alert: Alert
    public let startsAt: WallTime
    public let endsAt: WallTime

    public init(_ alert: Alert, startsAt: WallTime, endsAt: WallTime) {
        (self.alert, self.startsAt, self.endsAt) = (alert, startsAt, endsAt)
    }
}

/// An alert as Alertmanager lists it.
public struct ListedAlert: Equatable, Sendable {
    public let alert: Alert
    /// The earliest start that this process of Alertmanager has been told.
    public let startsAt: WallTime?
    public let endsAt: WallTime?
    /// When its last post arrived. Unlike the other times, Alertmanager sets this one itself.
    public var updatedAt: WallTime?
    public var receivers: [String] = []
    /// Silenced or inhibited.
    public var isSuppressed: Bool = false
    public var isSilenced: Bool = false

    public init(_ alert: Alert, startsAt: WallTime?, endsAt: WallTime? = nil) {
        (self.alert, self.startsAt, self.endsAt) = (alert, startsAt, endsAt)
    }
}

/// How a request has ended.
public enum DeliveryOutcome: Equatable, Sendable {
    /// Status 200, with the header `Date` if it was valid. It does not show that Alertmanager has stored anything.
    case accepted(date: WallTime?)
    case listed([ListedAlert])
    case inspected(Inspection)
    case failed(DeliveryFailure)
}

public struct DeliveryFailure: Error, Equatable, Sendable {
    /// Without secrets.
    public let text: String
    /// Whether Alertmanager was reached, and objected to the request's content or size.
    public let isAboutContent: Bool
    /// Of the response, if there was one.
    let date: WallTime?

    public init(text: String, isAboutContent: Bool = false, date: WallTime? = nil) {
        (self.text, self.isAboutContent, self.date) = (text, isAboutContent, date)
    }
}

/// A failure that has not been followed by a success.
struct Trouble: Sendable {
    let text: String
    /// When the first request that failed began.
    let since: MonotonicInstant

    /// Longer than a restart of Alertmanager.
    static let tolerated: Duration = .seconds(15)

    init(_ text: String, since: MonotonicInstant, after former: Trouble?) { (self.text, self.since) = (text, former?.since ?? since) }

    func lasting(at now: MonotonicInstant) -> String? { since + Self.tolerated <= now ? text : nil }
}
