import RaftCore

/// All that a pass over the targets' open outages reads from a view, apart from the time.
///
/// A round that changes no target leaves the arrays' storage shared, so the comparison then takes constant time.
struct OutageInputs: Equatable, Sendable {
    private let revision: UInt64
    private let membership: Membership?
    private let tracks: [UptimeTrack]

    /// Returns nil if the history keeps no details. The outages are then derived from much more of the view.
    init?(_ view: ClusterHealthView) {
        guard view.keepsOutageDetails, let ledger = view.uptime?.targets else { return nil }
        revision = view.targetSet.revision
        membership = view.membership
        tracks = ledger.tracks
    }
}
