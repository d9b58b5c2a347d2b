/// The part of a round about outages: what only the leader knows. Each replica derives the rest, such as when a page is due.
///
/// Every round has one while all members have `FeatureLevel.outages`. No digest includes what follows from it.
///
/// A round without one drops all details, and the first round with one assumes them from the rows. So all replicas have the same details,
/// whenever they were upgraded.
public struct OutageRound: Equatable, Sendable {
    public var holds: PageHolds
    /// Ascending by target, and only where something has changed.
    public var notes: [Note]
    /// Whether all members have `FeatureLevel.waits`. Otherwise each replica decides as version 0.6.0 does, and the next two are empty.
    public var restsOnProbes: Bool = true
    /// The targets whose `Inquiry` most probers have answered, ascending.
    public var answered: [TargetID] = []
    /// The targets that most probers have reached while their parent was down, ascending.
    public var independent: [TargetID] = []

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
