public import ClusterHealth
public import RaftCore

/// The verdict written a second time, naively and by counting in other ways, from the sentences of the rule alone.
///
/// It shares nothing with `VerdictRule` but the types: one member at a time, everything it needs spelled out.
public struct VerdictTwin {
    /// What each voter's fresh report says of the member; a voter without one here is stale. The member's own may be among them.
    let words: [(observer: NodeID, word: Observation)]
    let voterCount: Int
    let member: NodeID
    let row: MemberRow
    let sample: HealthSample?
    let now: UInt64
    let settings: VerdictSettings

    /// - Parameters:
    ///   - words: the fresh reports of the voters about the member.
    ///   - row: the member's row before the round.
    ///   - sample: its newest sample, the round's included.
    ///   - now: the cluster time of the round, in milliseconds.
    public init(
        words: [(observer: NodeID, word: Observation)], voterCount: Int, member: NodeID, row: MemberRow, sample: HealthSample?,
        now: UInt64, settings: VerdictSettings
    ) {
        self.words = words
        self.voterCount = voterCount
        self.member = member
        self.row = row
        self.sample = sample
        self.now = now
        self.settings = settings
    }

    /// State, reason and flapping after the round, whether they change or not.
    public func outcome() -> HealthRound.Decision {
        let before = HealthRound.Decision(state: row.state, downReason: row.downReason, flapping: row.flapping)
        if words.count * 2 <= voterCount { return before }
        let others = words.filter { $0.observer != member }.map(\.word)
        let silent = others.filter { $0 == .lostBySilence }.count
        let refused = others.filter { $0 == .lostByRefusal }.count
        let closed = others.filter { $0 == .lostByClosing }.count
        let lost = silent + refused + closed
        let announced = sample.map(\.stopping) == true
        let gone = lost * 2 > voterCount || (announced && lost >= 1)

        var after = before
        if gone {
            after.downReason = announced ? .stopped : strongest(silent: silent, refused: refused, closed: closed)
        } else if row.isUp == false {
            let seen = others.contains(.reaching) || (voterCount == 1 && words.map(\.observer) == [member])
            let waited = row.reachableSince.map { now - $0.milliseconds } ?? 0
            if seen && waited >= wait() { after.downReason = nil }
        }
        let vouched = isVouchedFor
        after.state = state(gone: after.downReason != nil, lost: lost, doubted: !vouched && row.reachableSince == nil)
        if let end = row.maintenance?.endMilliseconds, end > now { after.state = .maintenance }
        let wasUp = row.isUp
        let isUp: Bool? = after.downReason != nil ? false : sample == nil ? nil : true
        let flips = recent() + (wasUp != nil && wasUp != isUp ? 1 : 0)
        after.flapping = flips > Int(settings.flapLimit)
        return after
    }

    /// Whether enough voters have reported for anything to change.
    var isConclusive: Bool { words.count * 2 > voterCount }

    /// How many other observers are in contact.
    var reaching: Int { words.filter { $0.observer != member && $0.word == .reaching }.count }

    /// Whether the member counts as lost.
    var isGone: Bool {
        let lost = words.filter { $0.observer != member && $0.word.isLost }.count
        return lost * 2 > voterCount || (sample.map(\.stopping) == true && lost >= 1)
    }

    /// Whether somebody speaks for the member: another observer, or itself when no other voter exists.
    var isVouchedFor: Bool { reaching > 0 || (voterCount == 1 && words.map(\.observer) == [member]) }

    private func state(gone: Bool, lost: Int, doubted: Bool) -> MemberState {
        if gone { return .down }
        guard let sample else { return .unknown }
        if lost > 0 || doubted { return .suspect }
        return sample.degradedReasons.isEmpty ? .up : .degraded
    }

    private func strongest(silent: Int, refused: Int, closed: Int) -> DownReason {
        let greatest = max(silent, refused, closed)
        switch row.downReason {
        case .silent where silent == greatest: return .silent
        case .refused where refused == greatest: return .refused
        case .closed where closed == greatest: return .closed
        default: break
        }
        if refused == greatest { return .refused }
        return closed == greatest ? .closed : .silent
    }

    private func recent() -> Int { row.recentChanges.filter { now - $0.milliseconds < UInt64(settings.flapWindowMilliseconds) }.count }

    private func wait() -> UInt64 {
        var wait = UInt64(settings.upAfterMilliseconds)
        for _ in 0..<min(5, max(0, recent() - Int(settings.flapLimit))) { wait += wait }
        return wait
    }
}
