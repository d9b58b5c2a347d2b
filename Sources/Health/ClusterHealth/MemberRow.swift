public import RaftCore

/// What the view holds of one member.
public struct MemberRow: Equatable, Sendable {
    public var name: String
    public var role: Membership.Role
    public var address: String
    public var webURL: String
    /// The member's maintenance, copied from the Raft configuration. It may already have ended.
    public var maintenance: Membership.Maintenance?
    public var state: MemberState
    /// Whether the member is up or down. Unlike `state`, this is tracked during maintenance too. Nil while it is unknown.
    public var isUp: Bool?
    /// Why the member is down. It is set exactly while `isUp` is false.
    public var downReason: DownReason?
    /// When the member entered its current state.
    public var since: ClusterTime
    public var sinceWall: WallTime
    /// How often the member has entered each state, in the order of `MemberState.allCases`.
    public var transitionsTo: [UInt64]
    public var flapping: Bool
    /// Cluster times of the up/down changes within the flap window, oldest first, at most `maximumRecentChanges`.
    public var recentChanges: [ClusterTime]
    /// Since when the member has been reachable, which means that it does not count as lost and another observer is in contact with it. Nil
    /// while it is not reachable.
    public var reachableSince: ClusterTime?
    /// How many other observers were in contact with the member, according to the last round's reports.
    public var observersReaching: UInt32
    /// The latest sample.
    public var sample: HealthSample?

    /// How many up/down changes are remembered. Remembering more would not affect any decision: even with the greatest flap limit, a member
    /// with this many changes is flapping and has the longest `up-after` wait.
    public static let maximumRecentChanges = 64

    /// Creates the row of a member whose state is not known yet.
    public init(name: String, role: Membership.Role, address: String, webURL: String) {
        self.name = name
        self.role = role
        self.address = address
        self.webURL = webURL
        state = .unknown
        since = ClusterTime(milliseconds: 0)
        sinceWall = WallTime(milliseconds: 0)
        transitionsTo = MemberState.allCases.map { _ in 0 }
        flapping = false
        recentChanges = []
        observersReaching = 0
    }

    init(_ member: Membership.Member) {
        self.init(name: member.name, role: member.role, address: member.address, webURL: member.webURL)
    }

    /// Whether the member responds again, but still counts as down because `up-after` has not passed yet. `downReason` then says why it was
    /// unreachable before.
    public var respondsAgain: Bool { isUp == false && reachableSince != nil }

    /// The row's current state in the form of a decision, for comparison with a new decision.
    var standing: HealthRound.Decision { HealthRound.Decision(state: state, downReason: downReason, flapping: flapping) }

    /// How many up/down changes lie within the window that ends at `time`.
    func changes(within windowMilliseconds: UInt32, before time: ClusterTime) -> Int {
        recentChanges.count { time.millisecondsSince($0) < UInt64(windowMilliseconds) }
    }

    /// Copies the member's entry in the Raft configuration. The member's state and history stay unchanged.
    mutating func update(from member: Membership.Member) {
        name = member.name
        role = member.role
        address = member.address
        webURL = member.webURL
        maintenance = member.maintenance
    }

    /// Records what the round's reports say about contact with the member. If too few voters have reported (`conclusive` is false),
    /// `reachableSince` stays unchanged.
    mutating func take(_ evidence: Evidence, conclusive: Bool, at time: ClusterTime) {
        observersReaching = UInt32(evidence.reaching)
        guard conclusive else { return }
        reachableSince = evidence.isReachable(stopping: sample?.stopping ?? false) ? reachableSince ?? time : nil
    }

    /// Applies a decision. A change between up and down is remembered for flap detection.
    mutating func take(_ decision: HealthRound.Decision?, at time: ClusterTime, windowMilliseconds: UInt32) {
        if let decision {
            state = decision.state
            downReason = decision.downReason
            flapping = decision.flapping
        }
        let before = isUp
        isUp = state == .down || downReason != nil ? false : isTruthUnknown ? nil : true
        recentChanges.removeAll { time.millisecondsSince($0) >= UInt64(windowMilliseconds) }
        guard let before, before != isUp else { return }
        recentChanges.append(time)
        recentChanges.removeFirst(max(0, recentChanges.count - MemberRow.maximumRecentChanges))
    }

    /// Records when the member entered its current state.
    mutating func enter(at time: ClusterTime, wallTime: WallTime) {
        since = time
        sinceWall = wallTime
    }

    /// Counts one transition into the current state.
    mutating func countTransition() {
        for (position, candidate) in MemberState.allCases.enumerated() where candidate == state && position < transitionsTo.count {
            transitionsTo[position] &+= 1
        }
    }

    private var isTruthUnknown: Bool { state == .unknown || (state == .maintenance && sample == nil) }
}
