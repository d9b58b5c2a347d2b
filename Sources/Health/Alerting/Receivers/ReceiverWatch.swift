import ClusterHealth
import RaftCore
import StatusDocuments

/// Tracks the counters and the peers of all Alertmanagers. Every node does this, so a new leader knows what the former one knew.
///
/// The counters limit what the nodes can know:
///
/// - A failure names the receiver, but not which of its URLs or addresses has failed.
/// - A busy receiver can be told from a hanging one only if it has a single URL or address, and its own counter.
/// - A route that matches on `member`, `address`, `reason`, `since`, `incident` or `probers` is assumed to get any page.
/// - After all nodes and Alertmanagers have restarted at once, a receiver must fail for another 45 s before it is reported.
/// - If a route for pages has a `group_interval` above one minute, a paused heartbeat resumes only after that interval plus 30 s.
struct ReceiverWatch: Sendable {
    private(set) var sites: [ReceiverSite]
    private var peers: [Peer]
    private let startedAt: MonotonicInstant
    private var hasInherited: Bool = false

    private struct Peer {
        var gossip: Gossip?
        var lonelySince: MonotonicInstant?
        /// The Alertmanager's count of successful pings, and when that count last changed.
        var pings: (count: Double, since: MonotonicInstant)?
    }

    /// After this time without a successful ping, an Alertmanager counts as cut off from its peers. The list of peers alone would not show
    /// this: Alertmanagers that advertise stale addresses still join by name and list each other, and only their pings fail.
    private static let longestWithoutPing: Duration = .seconds(45)

    init(alertmanagers: Int, at now: MonotonicInstant) {
        sites = Array(repeating: ReceiverSite(at: now), count: alertmanagers)
        startedAt = now
        peers = Array(repeating: Peer(), count: alertmanagers)
    }

    /// - Parameter isSteady: whether that Alertmanager has kept accepting posts, so that a failed read cannot be due to a restart.
    mutating func take(_ inspection: Inspection, from position: Int, isSteady: Bool, at now: MonotonicInstant) {
        sites[position].take(inspection, isSteady: isSteady, at: now)
        switch inspection.counters {
        case .success(let counters) where counters.gossipPings == peers[position].pings?.count: break
        case .success(let counters): peers[position].pings = counters.gossipPings.map { ($0, now) }
        // Reset all ping timers. While one Alertmanager is unreachable, another may have no peer to ping.
        case .failure: for one in peers.indices { peers[one].pings = nil }
        }
        let isCutOff: Bool = peers[position].pings.map { now - $0.since >= Self.longestWithoutPing } ?? false
        peers[position].gossip = isCutOff ? inspection.gossip?.alone : inspection.gossip
        for one in peers.indices { peers[one].lonelySince = lacking(at: one).isEmpty ? nil : peers[one].lonelySince ?? now }
    }

    /// The heartbeat alert, with an annotation that lists the receivers' current streaks of failures. A node that has just started adopts
    /// those streaks.
    func heartbeat(of sender: AlertSender, at now: MonotonicInstant) -> Alert {
        func age(_ time: MonotonicInstant) -> UInt32 { UInt32(clamping: (now - time).components.seconds) }
        let notes: [StreakNote] = order(of: sender).enumerated().flatMap { rank, position in
            sites[position].histories.compactMap { history in
                history.acute.map { StreakNote(alertmanager: rank, key: history.key, firstAge: age($0.since), lastAge: age($0.lastAt)) }
            }
        }
        return sender.heartbeat.setting(["receiver_failures": StreakNote.text(of: notes)])
    }

    /// Adopts the streaks from the first heartbeat that has any. A node does this only until it has run long enough to judge by itself.
    mutating func inherit(from heartbeat: Alert, postedAt: MonotonicInstant, _ sender: AlertSender, at now: MonotonicInstant) {
        guard !hasInherited, now - startedAt < CounterHistory.tolerated, sender.hasSettings(of: heartbeat) else { return }
        let order: [Int] = order(of: sender)
        for note in StreakNote.all(in: heartbeat.annotations["receiver_failures"]) where note.alertmanager < order.count {
            // Skip a streak that began after this node started. The node has seen those failures itself, and may have dropped them because
            // a retry succeeded.
            guard postedAt + .seconds(-Int64(note.firstAge)) < startedAt else { continue }
            sites[order[note.alertmanager]].inherit(note, writtenAt: postedAt)
            hasInherited = true
        }
    }

    /// Whether the Alertmanager has had a successful ping since the last inspection. Any change of the count qualifies, because a restart
    /// resets it.
    func hasNewPings(_ inspection: Inspection, at position: Int) -> Bool {
        guard case .success(let counters) = inspection.counters, let count = counters.gossipPings else { return false }
        return count > 0 && count != peers[position].pings?.count
    }

    func missingPeers(at position: Int, _ now: MonotonicInstant) -> [Int] {
        peers[position].lonelySince.map { $0 + Trouble.tolerated <= now } == true ? lacking(at: position) : []
    }

    /// - Parameter present: the positions of the Alertmanagers that accept this node's posts.
    func findings(among present: [Int], pages: [DuePage] = [], at now: MonotonicInstant) -> ReceiverFindings {
        // Leave out an Alertmanager if none of its receivers of pages has an integration. It notifies nobody, so it cannot make up for
        // another one's failure.
        let paging: [ReceiverSite] = present.map { sites[$0] }.filter {
            $0.roles.map { !$0.keys(of: $0.paging + $0.owners).isEmpty } ?? true
        }
        return ReceiverFindings(sites: sites, paging: paging, pages: pages, watched: now - startedAt)
    }

    private func order(of sender: AlertSender) -> [Int] { zip(sender.alertmanagers, sites.indices).sorted { $0 < $1 }.map(\.1) }

    private func lacking(at position: Int) -> [Int] { peers[position].gossip?.missing(among: peers.map(\.gossip)) ?? [] }
}
