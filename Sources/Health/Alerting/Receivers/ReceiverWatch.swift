import RaftCore
import StatusDocuments

/// Follows the counters and the peers of all Alertmanagers. Every node does, so a new leader knows what the former one knew.
struct ReceiverWatch: Sendable {
    private(set) var sites: [ReceiverSite]
    private var peers: [(gossip: Gossip?, lonelySince: MonotonicInstant?)]
    private let startedAt: MonotonicInstant

    init(alertmanagers: Int, at now: MonotonicInstant) {
        (sites, startedAt) = (Array(repeating: ReceiverSite(at: now), count: alertmanagers), now)
        peers = Array(repeating: (nil, nil), count: alertmanagers)
    }

    /// - Parameter isSteady: whether that Alertmanager has been taking posts, so that a failed read is no restart.
    mutating func take(_ inspection: Inspection, from position: Int, isSteady: Bool, at now: MonotonicInstant) {
        sites[position].take(inspection, isSteady: isSteady, at: now)
        peers[position].gossip = inspection.gossip
        for one in peers.indices { peers[one].lonelySince = lacking(at: one).isEmpty ? nil : peers[one].lonelySince ?? now }
    }

    func missingPeers(at position: Int, _ now: MonotonicInstant) -> [Int] {
        peers[position].lonelySince.map { $0 + Trouble.tolerated <= now } == true ? lacking(at: position) : []
    }

    /// - Parameter present: the Alertmanagers that take this node's posts.
    func findings(among present: [Int], pages: [DuePage] = [], at now: MonotonicInstant) -> ReceiverFindings {
        // An empty receiver tells nobody, so such an Alertmanager makes up for no other.
        let paging: [ReceiverSite] = present.map { sites[$0] }.filter {
            $0.roles.map { !$0.keys(of: $0.paging + $0.owners).isEmpty } ?? true
        }
        return ReceiverFindings(sites: sites, paging: paging, pages: pages, watched: now - startedAt)
    }

    private func lacking(at position: Int) -> [Int] { peers[position].gossip?.missing(among: peers.map(\.gossip)) ?? [] }
}
