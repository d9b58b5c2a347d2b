/// The settings of the verdict rule. Each round carries them, because a replica's own flags may differ from the leader's.
public struct VerdictSettings: Equatable, Sendable {
    /// How long a down member must stay reachable before it is up again.
    public var upAfterMilliseconds: UInt32
    /// A member is flapping after more than this many up/down changes within the window. The limit is capped at `maximumFlapLimit`.
    public var flapLimit: UInt32
    public var flapWindowMilliseconds: UInt32

    /// The greatest allowed flap limit. It is below `MemberRow.maximumRecentChanges`, because up/down changes beyond the limit must be
    /// counted too: each one doubles `up-after`.
    public static let maximumFlapLimit: UInt32 = 50

    /// The greatest factor by which flapping can lengthen a member's `up-after` wait.
    public static let maximumStretch: UInt64 = 32

    public init(upAfterMilliseconds: UInt32 = 2_000, flapLimit: UInt32 = 5, flapWindowMilliseconds: UInt32 = 600_000) {
        self.upAfterMilliseconds = upAfterMilliseconds
        self.flapLimit = flapLimit
        self.flapWindowMilliseconds = flapWindowMilliseconds
    }

    var effectiveFlapLimit: Int { Int(min(flapLimit, VerdictSettings.maximumFlapLimit)) }

    /// The `up-after` wait in milliseconds for a member with `changes` up/down changes in the flap window. Each change beyond the flap
    /// limit doubles the wait.
    func upAfter(changes: Int) -> UInt64 {
        var stretch: UInt64 = 1
        var beyond = changes - effectiveFlapLimit
        while beyond > 0, stretch < VerdictSettings.maximumStretch {
            stretch *= 2
            beyond -= 1
        }
        return UInt64(upAfterMilliseconds) * stretch
    }
}
