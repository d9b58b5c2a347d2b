/// The part of a round about outages: what only the leader knows. Each replica derives the rest, such as when a page is due.
///
/// Every round has one while all members have `FeatureLevel.outages`. No digest includes what follows from it.
public struct OutageRound: Equatable, Sendable {
    public var holds: PageHolds
    /// Ascending by target, and only where something has changed.
    public var notes: [Note]

    /// What most probers see of a target that is down.
    public struct Note: Equatable, Sendable {
        public let target: TargetID
        public let sight: Sight

        public init(_ target: TargetID, _ sight: Sight) { (self.target, self.sight) = (target, sight) }
    }

    public enum Sight: Equatable, Sendable {
        /// Its probes fail, also those that began after its last maintenance.
        case fails(reason: String)
        /// They only confirm its recovery. The time is as in `TargetException.recoveryTenths`.
        case responds(recoveryTenths: Int32)
    }

    /// Further notes wait for the next round.
    public static let maximumNotes: Int = 2_000

    public init(holds: PageHolds, notes: [Note] = []) { (self.holds, self.notes) = (holds, notes) }
}
