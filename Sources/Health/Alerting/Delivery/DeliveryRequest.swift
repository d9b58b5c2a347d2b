public import ClusterHealth
import RaftCore

/// One call of Alertmanager's API. Whoever carries it out calls `Delivery.finish` exactly once, within `timeout`.
public struct DeliveryRequest: Equatable, Sendable {
    /// The Alertmanager's position in `--alert.alertmanager`.
    public let alertmanager: Int
    public let action: Action
    /// Identifies the request among those to the same Alertmanager.
    let number: UInt64

    public static let timeout: Duration = .seconds(10)

    public enum Action: Equatable, Sendable {
        /// Posts alerts. An empty post only tests whether posts are accepted.
        case post([Posting])
        /// Lists the sender's unresolved alerts. If `only` is set, it lists just the alerts with those names.
        case read(AlertSender, only: [Alert.Name]?)
        /// Reads Alertmanager's counters, configuration and peers. The targets determine which of its receivers can be paged.
        case inspect(AlertSender, targets: [Target])
    }
}

/// An alert with the times that it has in a request, by Alertmanager's clock.
public struct Posting: Equatable, Sendable {
    public let alert: Alert
    public let startsAt: WallTime
    public let endsAt: WallTime

    public init(_ alert: Alert, startsAt: WallTime, endsAt: WallTime) {
        self.alert = alert
        self.startsAt = startsAt
        self.endsAt = endsAt
    }
}

/// An alert as Alertmanager lists it.
public struct ListedAlert: Equatable, Sendable {
    public let alert: Alert
    /// The earliest start that was posted for this alert since Alertmanager last started.
    public let startsAt: WallTime?
    public let endsAt: WallTime?
    /// When the alert's last post arrived. Unlike the other times, Alertmanager sets this one itself.
    public var updatedAt: WallTime?
    public var receivers: [String] = []
    /// Whether the alert is silenced or inhibited.
    public var isSuppressed: Bool = false
    public var isSilenced: Bool = false

    public init(_ alert: Alert, startsAt: WallTime?, endsAt: WallTime? = nil) {
        self.alert = alert
        self.startsAt = startsAt
        self.endsAt = endsAt
    }
}

/// How a request has ended.
public enum DeliveryOutcome: Equatable, Sendable {
    /// Alertmanager responded with status 200. `date` is the `Date` header, if that was valid. This does not prove that Alertmanager has
    /// stored anything.
    case accepted(date: WallTime?)
    case listed([ListedAlert])
    case inspected(Inspection)
    case failed(DeliveryFailure)
}

public struct DeliveryFailure: Error, Equatable, Sendable {
    /// The error message, without secrets.
    public let text: String
    /// Whether Alertmanager was reached, and objected to the request's content or size.
    public let isAboutContent: Bool
    /// The `Date` header of the response, if there was one.
    let date: WallTime?

    public init(text: String, isAboutContent: Bool = false, date: WallTime? = nil) {
        self.text = text
        self.isAboutContent = isAboutContent
        self.date = date
    }
}

/// A failure that has not been followed by a success.
struct Trouble: Sendable {
    let text: String
    /// When the first request that failed began.
    let since: MonotonicInstant

    /// How long a failure is tolerated before it is reported. This is longer than a restart of Alertmanager takes.
    static let tolerated: Duration = .seconds(15)

    init(_ text: String, since: MonotonicInstant, after former: Trouble?) {
        self.text = text
        self.since = former?.since ?? since
    }

    func lasting(at now: MonotonicInstant) -> String? { since + Self.tolerated <= now ? text : nil }
}
