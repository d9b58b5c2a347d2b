public import ClusterHealth
import RaftCore
import WireFormat

/// The target list in this node's own files, and the state of offering it to the leader.
///
/// The cluster remembers which list each node last reported, and a node's files take effect when they differ from that list. So an
/// unchanged old copy on another machine cannot undo a newer list. A follower offers the content's digest, and uploads the content only
/// when the leader asks for it. A leader that is too old for offers gets the content at once.
struct OwnList: Equatable, Sendable {
    /// The list that the files contain, or nil if the node has no target files.
    private(set) var content: TargetList?
    private(set) var formerReadings: [ListDigest] = []
    /// The value of `--watch.protect`. If it is set, this node does not send its list while the list is stale (`TargetSet.isStale`). The
    /// check is made here and not on the leader, so that it works under a leader of any version, and the cluster never records the stale
    /// list.
    var isProtected: Bool = false
    /// Whether the node has logged why it does not send the current list (see `Node.heldList` and `TargetSet.supersedes`).
    var isHoldLogged: Bool = false
    /// Whether a command about this list is in flight.
    var isBeingSent = false
    /// The digest of the list that was sent last. `confirmed` is the last digest that a leader reported as already known.
    var sent: ListDigest?
    var confirmed: ListDigest?
    /// The reason for the last refusal, which has been logged.
    private(set) var refusal: String?
    /// Set when the leader has accepted the list, until `explainOwnList` has checked whether it became the active one.
    var isNews = false
    /// Whether some member's version was too old for the list when it was last sent.
    var awaitsUpgrade = false
    /// Set once the leader has asked for the full list, unless that list is short. The upload then waits for `leadersFilesDelay`, because
    /// it is unnecessary if the leader reads the same list from its own files meanwhile.
    var awaitsLeadersFiles: Bool = false
    /// The time until the list is offered again.
    private(set) var pause = OwnList.shortestPause

    /// The time that the leader has to respond.
    static let budget = Duration.seconds(10)
    /// The bounds of `pause`. It doubles while the leader refuses the list for the same reason, because a list is expensive to send.
    static let (shortestPause, longestPause) = (Duration.seconds(5), Duration.seconds(60))
    /// How long an upload waits for the leader to read its own files. Files usually change on all nodes together, and a node reads a change
    /// within two seconds.
    static let leadersFilesDelay: Duration = .seconds(3)
    /// A list of up to this size is uploaded at once, without `leadersFilesDelay`.
    static let shortListBytes: Int = 16 << 10

    /// Takes the new content of the files, and resets the state of the offer.
    mutating func received(_ list: TargetList, formerReadings: [ListDigest]) {
        (content, self.formerReadings) = (list, formerReadings)
        isHoldLogged = false
        confirmed = nil
        awaitsLeadersFiles = false
        refusal = nil
        pause = OwnList.shortestPause
    }

    /// Records a refusal, and lengthens the pause if its reason is unchanged.
    ///
    /// - Returns: whether the reason is new and should be logged.
    mutating func refused(_ reason: String) -> Bool {
        let isKnown = reason == refusal
        pause = isKnown ? min(pause * 2, OwnList.longestPause) : OwnList.shortestPause
        refusal = reason
        return !isKnown
    }

    /// Resets the refusal and the pause after any outcome other than a refusal.
    mutating func answered() {
        refusal = nil
        pause = OwnList.shortestPause
    }
}

extension Node {
    /// Why the cluster refuses this node's list; nil when it does not.
    public var ownListRefusal: String? {
        // Ignore a refusal that no longer applies. For example, it may have arrived after the files were reverted to a list that the
        // cluster already knows.
        isOwnListKnown || isOwnListSuperseded || heldList != nil ? nil : ownList.refusal
    }

    public var hasOwnList: Bool { ownList.content != nil }

    /// This node's list while `--watch.protect` holds it back.
    public var heldList: TargetList? {
        guard ownList.isProtected, published.caughtUp, let content = ownList.content, !isOwnListSuperseded else { return nil }
        return published.view.targetSet.isStale(content.digest, of: own.id) ? content : nil
    }

    private var isOwnListSuperseded: Bool {
        ownList.content.map { published.view.targetSet.supersedes($0.digest, formerReadings: ownList.formerReadings, of: own.id) } ?? false
    }

    /// Whether a majority of the voters has applied entries that this node has not, judging by the digest in the leader's heartbeats. If
    /// so, the active list in this node's view may be outdated, as when a follower has just returned from a partition.
    private var isBehindMajority: Bool { replica.digests.agreed.map { $0.index > published.appliedIndex } ?? false }

    /// Whether telling the leader of this node's list would change nothing.
    private var isOwnListKnown: Bool {
        guard let digest = ownList.content?.digest else { return true }
        guard let known = published.view.targetSet.files[own.id], known.checksum == digest.checksum else { return false }
        // If this node's view was loaded from a 0.2.0 snapshot, `known` has no SHA-256, although the leader's view may have one. In that
        // case, the list counts as known once the leader has confirmed its digest.
        if known == digest || (known.sha256 == nil && ownList.confirmed == digest) { return true }
        return !(published.status.leader.map { published.view.member($0, hasLevel: FeatureLevel.decisions) } ?? false)
    }

    /// Whether the list was waiting for members with old versions, and the last of them has now been upgraded or removed.
    var isAwaitedUpgradeDone: Bool {
        guard ownList.awaitsUpgrade, let content = ownList.content else { return false }
        return published.view.member(below: content.requiredLevel) == nil
    }

    /// Tells the leader about this node's list, unless the cluster knows its content already, or the list is held or superseded.
    mutating func tellOwnList(isNeeded: Bool = false) {
        guard let content = ownList.content, !ownList.isBeingSent, published.caughtUp, let leader = published.status.leader,
            !isOwnListKnown, published.view.membership?.member(own.id) != nil,
            !(isBehindMajority && (ownList.isProtected || !ownList.formerReadings.isEmpty))
        else { return }
        guard heldList == nil, !isOwnListSuperseded else { return logHold() }
        ownList.isHoldLogged = false
        (ownList.isBeingSent, ownList.sent) = (true, content.digest)
        ownList.awaitsUpgrade = published.view.member(below: content.requiredLevel) != nil
        // If a member's version is too old for the list, use `.file` with the whole list instead of `.offer` with its digest. This node can
        // then see that the list needs a newer version, and refuses the command without sending it.
        let offers: Bool =
            !isNeeded && !ownList.awaitsUpgrade && leader != own.id && published.view.member(leader, hasLevel: FeatureLevel.decisions)
        let command: TargetSetCommand = offers ? .offer(content.digest, of: own.id) : .file(content, of: own.id, name: own.name)
        begin(.changeTargetSet(command), for: .ownList, within: OwnList.budget)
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
        // Wait before the next offer. This node may not have applied the leader's change yet, and would otherwise offer the same list
        // again.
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

    /// Logs a warning if the leader has recorded this node's list without activating it. A node's files replace the active list only when
    /// they change, and a node's first report does not count as a change.
    mutating func explainOwnList() {
        guard ownList.isNews, let content = ownList.content, isOwnListKnown else { return }
        ownList.isNews = false
        guard published.view.targetSet.list?.digest.differs(from: content.digest) ?? true else { return }
        emit(
            .tell(
                .warning,
                "this node's target list does not take effect, because another one is active; "
                    + "a change of the files replaces it, and so does 'quorum-exporter watch apply'"))
    }
}

extension Node {
    /// Tells the prober which targets to probe, and this node's position among the voters. A node that is not a voter probes nothing.
    mutating func watchTargets() {
        let voters = published.view.membership?.voters ?? []
        let turn = voters.firstIndex(of: own.id)
        let targetSet = turn == nil ? TargetSet() : published.view.targetSet
        var order = WatchOrder(targetSet: targetSet, turn: turn ?? 0, proberCount: max(1, voters.count))
        order.maintained = published.view.clusterTime.map(targetSet.targetsInMaintenance) ?? []
        order.members = targetSet.hasNamedProbers ? published.view.membership : nil
        guard !order.targetSet.rows.isEmpty || !watchOrder.targetSet.rows.isEmpty else { return }
        if !order.isSame(as: watchOrder) { emit(.watch(order)) }
        // Keep the newest order even if it is equivalent, because arrays that share their storage compare in constant time.
        watchOrder = order
    }

    /// Tells the prober which extra probes the view requests (`ProbeWishes`), if those requests have changed.
    mutating func requestProbes() {
        let requests = ProbeWishes(of: published.view, holds: replica.appliedHolds ?? replica.configuration.holds)
        guard requests != wantedProbes else { return }
        wantedProbes = requests
        emit(.requestProbes(requests))
    }
}
