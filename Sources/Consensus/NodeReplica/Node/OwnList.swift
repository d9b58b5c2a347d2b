import ClusterHealth
import RaftCore
import WireFormat

/// The target list that this node wants active because of its own files, and the state of offering it to the leader.
///
/// With `--watch.protect`, that list comes with a `ListEdit`. Without it, the list is that of the files. The cluster remembers which list
/// each node last reported, and the files take effect when they differ from that list. So an unchanged old copy on another machine cannot
/// undo a newer list. A follower offers the list's digest, and uploads the list only when the leader asks for it.
struct OwnList: Equatable, Sendable {
    private let owner: Membership.Member
    /// The list to offer, or nil if there is none.
    private(set) var content: TargetList?
    private var formerReadings: [ListDigest] = []
    /// The edit that `content` is the result of. Nil without `--watch.protect`.
    private var edit: ListEdit?
    /// Whether the node has logged why it does not send the current list (see `TargetSet.supersedes`).
    private var isHoldLogged: Bool = false
    /// Whether a command about this list is in flight.
    private var isBeingSent: Bool = false
    /// The digest of the list that was sent last. `confirmed` is the last digest that a leader reported as already known.
    private var sent: ListDigest?
    private(set) var confirmed: ListDigest?
    /// The reason for the last refusal, which has been logged.
    private var refusal: String?
    /// Set when the leader has accepted the list, until `takeWarning` has checked whether it became the active one.
    private var isNews: Bool = false
    /// Whether some member's version was too old for the list when it was last sent.
    private var awaitsUpgrade: Bool = false
    /// Set once the leader has asked for the full list, unless that list is short. The upload then waits for `leadersFilesDelay`, because
    /// it is unnecessary if the leader reads the same list from its own files meanwhile.
    private var awaitsLeadersFiles: Bool = false
    /// The time until the list is offered again.
    private(set) var pause: Duration = OwnList.shortestPause

    /// What the node has to do for its list.
    enum Step: Equatable, Sendable {
        case send(TargetSetCommand)
        case warn(String)
        /// Call `offer` again at once.
        case offer(isNeeded: Bool)
        /// Call `offer` again after this time. `error` is a line for the log.
        case wait(Duration, error: String? = nil)
    }

    /// The time that the leader has to respond.
    static let budget: Duration = .seconds(10)
    /// The bounds of `pause`. It doubles while the leader refuses the list for the same reason, because a list is expensive to send.
    private static let shortestPause: Duration = .seconds(5)
    private static let longestPause: Duration = .seconds(60)
    /// How long an upload waits for the leader to read its own files. Files usually change on all nodes together, and a node reads a change
    /// within two seconds.
    private static let leadersFilesDelay: Duration = .seconds(3)
    /// A list of up to this size is uploaded at once, without `leadersFilesDelay`.
    private static let shortListBytes: Int = 16 << 10

    init(of owner: Membership.Member) { self.owner = owner }

    // MARK: Events

    /// Takes the new content of the files, and resets the state of the offer.
    mutating func received(_ list: TargetList?, formerReadings: [ListDigest]) {
        content = list
        self.formerReadings = formerReadings
        edit = nil
        isHoldLogged = false
        confirmed = nil
        awaitsLeadersFiles = false
        refusal = nil
        pause = OwnList.shortestPause
    }

    mutating func received(_ edit: ListEdit?) {
        received(edit?.list, formerReadings: [])
        self.edit = edit
    }

    /// Decides whether to tell the leader about the list. Nothing is sent if the cluster knows its content already, or if the list is
    /// superseded.
    ///
    /// - Parameters:
    ///   - agreed: an index that a majority of the voters has applied. If this node has applied less, its active list may be outdated, as
    ///     when a follower has just returned from a partition.
    ///   - isNeeded: whether the leader has asked for the whole list.
    mutating func offer(in state: ReplicaSnapshot, agreed: LogIndex?, isNeeded: Bool) -> Step? {
        guard let content, !isBeingSent, let leader = state.leaderForLists(of: owner.id), !isKnown(in: state) else { return nil }
        let dependsOnActiveList: Bool = edit != nil || !formerReadings.isEmpty
        if dependsOnActiveList, let agreed, agreed > state.appliedIndex { return nil }
        if isSuperseded(in: state) {
            let reason: String = "this node's target files now select other modules, but are unchanged, so the newer list stays active"
            return exchange(&isHoldLogged, with: true) ? nil : .warn(reason)
        }
        isHoldLogged = false
        isBeingSent = true
        sent = content.digest
        awaitsUpgrade = state.view.member(below: content.awaitedLevel) != nil
        // If a member's version is too old for the list, use `.file` with the whole list instead of `.offer` with its digest. This node can
        // then see that the list needs a newer version, and refuses the command without sending it.
        let offers: Bool = !isNeeded && !awaitsUpgrade && leader != owner.id
        if var edit {
            if offers { edit.list = nil }
            return .send(.edit(edit))
        }
        return .send(offers ? .offer(content.digest, of: owner.id) : .file(content, of: owner.id, name: owner.name))
    }

    /// Takes the leader's response to the command that `offer` returned.
    mutating func responded(_ outcome: OperatorOutcome, hasUploadTurn: Bool) -> Step {
        isBeingSent = false
        if outcome.code == .listNeeded { return needed(hasUploadTurn: hasUploadTurn) }
        awaitsLeadersFiles = false
        if case .refused(let reason, _) = outcome { return refused(reason) }
        refusal = nil
        pause = OwnList.shortestPause
        if case .done = outcome { isNews = true }
        if outcome == .done(nil) { confirmed = sent }
        // Wait before the next offer. This node may not have applied the leader's change yet, and would otherwise offer the same list
        // again.
        return .wait(pause)
    }

    /// Returns a warning, once, if the leader has recorded the list without activating it. A node's files replace the active list only when
    /// they change, and a node's first report does not count as a change.
    mutating func takeWarning(in state: ReplicaSnapshot) -> String? {
        guard isNews, edit == nil, let content, isKnown(in: state) else { return nil }
        isNews = false
        guard state.view.targetSet.list?.digest.differs(from: content.digest) ?? true else { return nil }
        return "this node's target list does not take effect, because another one is active; "
            + "a change of the files replaces it, and so does 'quorum-exporter watch apply'"
    }

    // MARK: Questions

    /// Why the cluster refuses the list, or nil if it does not.
    func currentRefusal(in state: ReplicaSnapshot) -> String? {
        // Ignore a refusal that no longer applies. For example, it may have arrived after the files were reverted to a list that the
        // cluster already knows.
        isKnown(in: state) || isSuperseded(in: state) ? nil : refusal
    }

    /// Whether the list was waiting for members with old versions, and the last of them has now been upgraded or removed.
    func isAwaitedUpgradeDone(in state: ReplicaSnapshot) -> Bool {
        guard awaitsUpgrade, let content else { return false }
        return state.view.member(below: content.awaitedLevel) == nil
    }

    /// Whether telling the leader of the list would change nothing.
    private func isKnown(in state: ReplicaSnapshot) -> Bool {
        guard let digest = content?.digest else { return true }
        if let edit { return !edit.fits(state.view.targetSet) }
        guard let known = state.view.targetSet.files[owner.id], known.checksum == digest.checksum else { return false }
        // If this node's view was loaded from an old store, `known` has no SHA-256, although the leader's view may have one. In that case,
        // the list counts as known once the leader has confirmed its digest.
        return known == digest || (known.sha256 == nil && confirmed == digest)
    }

    private func isSuperseded(in state: ReplicaSnapshot) -> Bool {
        content.map { state.view.targetSet.supersedes($0.digest, formerReadings: formerReadings, of: owner.id) } ?? false
    }

    private mutating func needed(hasUploadTurn: Bool) -> Step {
        guard let content, content.digest == sent else { return .offer(isNeeded: false) }
        let isShort: Bool = content.size <= OwnList.shortListBytes
        let hasWaited: Bool = awaitsLeadersFiles && hasUploadTurn
        if isShort || hasWaited { return .offer(isNeeded: true) }
        awaitsLeadersFiles = true
        return .wait(OwnList.leadersFilesDelay)
    }

    /// Records a refusal. A new reason is logged, and a repeated one lengthens the pause.
    private mutating func refused(_ reason: String) -> Step {
        let isRepeated: Bool = reason == refusal
        pause = isRepeated ? min(pause * 2, OwnList.longestPause) : OwnList.shortestPause
        refusal = reason
        return .wait(pause, error: isRepeated ? nil : "this node's target list does not take effect: \(reason)")
    }
}

extension ReplicaSnapshot {
    /// The leader to which this node may send its lists. Nil until the node is a member, and has a current target set to compare them with.
    func leaderForLists(of node: NodeID) -> NodeID? { caughtUp && view.membership?.member(node) != nil ? status.leader : nil }
}
