/// The part of a round that is about outages. It carries what only the leader knows: the leader's hold times, and what the probers report.
/// Each replica derives the rest, such as when a page is due.
///
/// Only rounds in old stores lack this part. The state that is derived from this part is left out of the digests that replicas compare.
///
/// A round without this part drops all outage details. The next round that has this part reconstructs the details from the rows of targets
/// and members. So all replicas have the same details, no matter when each was upgraded.
public struct OutageRound: Equatable, Sendable {
    public var holds: PageHolds
    /// One note for each down target about which the probers see something new, sorted by target.
    public var notes: [Note]
    /// Whether pages wait for new probes (see `Inquiry`). It is false only in old stores. Timers then decide about pages, and `responded`
    /// and `independent` are empty.
    public var restsOnProbes: Bool = true
    /// Whether the targets' `OwnHolds` apply. It is false only in old stores.
    public var appliesOwnHolds: Bool = true
    /// Whether a page that becomes due stores its address masked, and an open page keeps a label in which only a mask changes. It is false
    /// only in old stores.
    public var masksPages: Bool = false
    /// Whether all members have `FeatureLevel.lineage`. An open page then keeps its name even if another target takes that name.
    public var keepsMembers: Bool = false
    /// The targets whose `Inquiry` most probers have responded to, ascending.
    public var responded: [TargetID] = []
    /// The targets that have responded to most probers while the target's parent was down, sorted by ID.
    public var independent: [TargetID] = []

    /// What most probers see of a target that is down.
    public struct Note: Equatable, Sendable {
        public let target: TargetID
        public let observation: Observation

        public init(_ target: TargetID, _ observation: Observation) {
            self.target = target
            self.observation = observation
        }
    }

    public enum Observation: Equatable, Sendable {
        /// The target's probes fail. If the target was in maintenance, probes that began after the maintenance have failed too.
        case fails(reason: String)
        /// The target responds again, and the probers are only confirming its recovery. See `TargetException.recoveryTenths` for the value.
        case responds(recoveryTenths: Int32)
    }

    /// The most notes in one round. Further notes wait for the next round.
    public static let maximumNotes: Int = 2_000

    public init(holds: PageHolds, notes: [Note] = []) {
        self.holds = holds
        self.notes = notes
    }
}
