public import ClusterHealth
import RaftCore
import WireFormat

/// This node's own list of servers to watch, as its files have it.
///
/// The cluster remembers the content that each node last had. So a file takes effect when its content changes, and an old copy on another
/// machine cannot undo a newer list. A follower offers the content's digest, and uploads the content only when the leader asks for it.
struct OwnList: Equatable, Sendable {
    /// Nil without files.
    private(set) var content: TargetList?
    private(set) var formerReadings: [ListDigest] = []
    /// `--watch.protect`. The node holds a stale content itself, so that holds under any leader, and the cluster never records it.
    var isProtected: Bool = false
    /// The log has said that this content is held, or superseded.
    var isHoldLogged: Bool = false
    /// A command about it is under way.
    var isBeingSent = false
    /// The content that was sent last, and the last one of which a leader has said that it knows it.
    var sent: ListDigest?
    var confirmed: ListDigest?
    /// The last refusal that the log has told.
    private(set) var refusal: String?
    /// The leader has just taken the content in. The log does not say yet whether it is in force.
    var isNews = false
    /// Some member's program was too old for the content when it was last sent.
    var awaitsUpgrade = false
    /// The leader has asked for the content once, and gets time to read its own files.
    var awaitsLeadersFiles: Bool = false
    /// The time until the next question.
    private(set) var pause = OwnList.shortestPause

    /// The time that the leader has for an answer.
    static let budget = Duration.seconds(10)
    /// After an answer, and when there was none. It grows while the leader refuses the list for the same reason, because a list is long.
    static let (shortestPause, longestPause) = (Duration.seconds(5), Duration.seconds(60))
    /// Files usually change on all nodes together, and a node reads a change within two seconds.
    static let leadersFilesDelay: Duration = .seconds(3)
    /// A list of up to this size is not worth that wait.
    static let shortListBytes: Int = 16 << 10

    /// The files have another content.
    mutating func received(_ list: TargetList, formerReadings: [ListDigest]) {
        (content, self.formerReadings) = (list, formerReadings)
        isHoldLogged = false
        confirmed = nil
        awaitsLeadersFiles = false
        refusal = nil
        pause = OwnList.shortestPause
    }

    /// - Returns: whether the log should tell the refusal.
    mutating func refused(_ reason: String) -> Bool {
        let isKnown = reason == refusal
        pause = isKnown ? min(pause * 2, OwnList.longestPause) : OwnList.shortestPause
        refusal = reason
        return !isKnown
    }

    /// There was no refusal.
    mutating func answered() {
        refusal = nil
        pause = OwnList.shortestPause
    }
}

extension Node {
    /// Why the cluster refuses this node's list; nil when it does not.
    public var ownListRefusal: String? {
        // A refusal may arrive after the files have gone back to a content that the cluster knows.
        isOwnListKnown || isOwnListSuperseded || heldList != nil ? nil : ownList.refusal
    }

    public var hasOwnList: Bool { ownList.content != nil }

    /// This node's list while `--watch.protect` holds it back.
    public var heldList: TargetList? {
        guard ownList.isProtected, published.caughtUp, let content = ownList.content, !isOwnListSuperseded else { return nil }
        return published.view.roster.isStale(content.digest, of: own.id) ? content : nil
    }

    private var isOwnListSuperseded: Bool {
        ownList.content.map { published.view.roster.supersedes($0.digest, formerReadings: ownList.formerReadings, of: own.id) } ?? false
    }

    /// A follower that returns from a partition knows its leader before it knows the active list. The leader's heartbeats name an entry
    /// that a majority has lately applied.
    private var isBehindMajority: Bool { replica.digests.agreed.map { $0.index > published.appliedIndex } ?? false }

    /// Whether telling the leader of this node's list would change nothing.
    private var isOwnListKnown: Bool {
        guard let digest = ownList.content?.digest else { return true }
        guard let known = published.view.roster.files[own.id], known.checksum == digest.checksum else { return false }
        // A snapshot from version 0.2.0 lacks the SHA-256, although the leader may have it.
        if known == digest || (known.sha256 == nil && ownList.confirmed == digest) { return true }
        return !(published.status.leader.map { published.view.member($0, hasLevel: FeatureLevel.decisions) } ?? false)
    }

    /// Whether the last member that kept this node's list waiting has been upgraded or removed.
    var isAwaitedUpgradeDone: Bool {
        guard ownList.awaitsUpgrade, let content = ownList.content else { return false }
        return published.view.member(below: content.requiredLevel) == nil
    }

    /// Tells the leader about this node's list, unless the cluster knows its content already.
    mutating func tellOwnList(isNeeded: Bool = false) {
        guard let content = ownList.content, !ownList.isBeingSent, published.caughtUp, let leader = published.status.leader,
            !isOwnListKnown, published.view.membership?.member(own.id) != nil,
            !(isBehindMajority && (ownList.isProtected || !ownList.formerReadings.isEmpty))
        else { return }
        guard heldList == nil, !isOwnListSuperseded else { return logHold() }
        ownList.isHoldLogged = false
        (ownList.isBeingSent, ownList.sent) = (true, content.digest)
        ownList.awaitsUpgrade = published.view.member(below: content.requiredLevel) != nil
        // A list that awaits an upgrade is refused before it leaves this node.
        let offers: Bool =
            !isNeeded && !ownList.awaitsUpgrade && leader != own.id && published.view.member(leader, hasLevel: FeatureLevel.decisions)
        let command: RosterCommand = offers ? .offer(content.digest, of: own.id) : .file(content, of: own.id, name: own.name)
        begin(.changeRoster(command), for: .ownList, within: OwnList.budget)
    }

    private mutating func logHold() {
        guard !ownList.isHoldLogged else { return }
        ownList.isHoldLogged = true
        guard heldList != nil else {
            return emit(
                .tell(.warning, "this node's target files now select other modules, but are unchanged, so the newer list stays active"))
        }
        emit(
            .tell(
                .warning,
                "this node's target list is held, because it is no edit of the active list; 'quorum-exporter watch export --output FILE' "
                    + "replaces the file, and 'quorum-exporter watch apply FILE' replaces the active list"))
    }

    mutating func ownListAnswered(_ outcome: OperatorOutcome) {
        ownList.isBeingSent = false
        if outcome.code == .listNeeded { return ownListNeeded() }
        ownList.awaitsLeadersFiles = false
        if case .refused(let reason, _) = outcome {
            if ownList.refused(reason) { emit(.tell(.error, "this node's target list does not take effect: \(reason)")) }
        } else {
            ownList.answered()
        }
        if case .done = outcome { ownList.isNews = true }
        if outcome == .done(nil) { ownList.confirmed = ownList.sent }
        // Until this node has applied the change, it would ask again.
        timers.set(.tellOwnList, at: now + ownList.pause)
    }

    private mutating func ownListNeeded() {
        guard let content = ownList.content, content.digest == ownList.sent else { return tellOwnList() }
        let isShort: Bool = content.size <= OwnList.shortListBytes
        let hasWaited: Bool = ownList.awaitsLeadersFiles && hasUploadTurn
        if isShort || hasWaited { return tellOwnList(isNeeded: true) }
        ownList.awaitsLeadersFiles = true
        timers.set(.tellOwnList, at: now + OwnList.leadersFilesDelay)
    }

    /// Says so when the leader knows this node's list, and another one stays in force. That is the rule for a node's first list.
    mutating func explainOwnList() {
        guard ownList.isNews, let content = ownList.content, isOwnListKnown else { return }
        ownList.isNews = false
        guard published.view.roster.list?.digest.differs(from: content.digest) ?? true else { return }
        emit(
            .tell(
                .warning,
                "this node's target list does not take effect, because another one is active; "
                    + "a change of the files replaces it, and so does 'quorum-exporter watch apply'"))
    }
}

extension Node {
    /// Has the targets of the roster probed. Only voters do that, and each takes its turn.
    mutating func watchTargets() {
        let voters = published.view.membership?.voters ?? []
        let turn = voters.firstIndex(of: own.id)
        let roster = turn == nil ? Roster() : published.view.roster
        var order = WatchOrder(roster: roster, turn: turn ?? 0, places: max(1, voters.count))
        order.maintained = published.view.clusterTime.map(roster.targetsInMaintenance) ?? []
        order.members = roster.hasNamedProbers ? published.view.membership : nil
        guard !order.roster.rows.isEmpty || !watchOrder.roster.rows.isEmpty else { return }
        if !order.isSame(as: watchOrder) { emit(.watch(order)) }
        // Arrays that share their storage compare at once, so the newest order is kept even when it means the same.
        watchOrder = order
    }

    /// Hands the prober the view's requests for probes.
    mutating func requestProbes() {
        let requests = ProbeWishes(of: published.view, holds: replica.appliedHolds ?? replica.configuration.holds)
        guard requests != wantedProbes else { return }
        wantedProbes = requests
        emit(.requestProbes(requests))
    }
}
