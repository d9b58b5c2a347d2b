/// How far a member's log trails the cluster's. The headline and the finding `member_behind` both ask it.
public struct LogLag: Sendable {
    private let missingEntries: UInt64
    private let waited: Duration

    /// As in `rules/quorum.rules.yml`.
    private static let toleratedWait: Duration = .seconds(60)
    /// A cluster at rest writes one or two entries a second, so these take longer than that. Every node can count them at once.
    private static let toleratedEntries: UInt64 = 200

    /// - Parameters:
    ///   - held: the member's last entry; nil before it has reported one.
    ///   - index: of the last entry applied to the view.
    ///   - waited: for how long the member has lacked an entry, which only the leader knows.
    public init(held: UInt64?, of index: UInt64, waited: Duration = .zero) {
        (missingEntries, self.waited) = (index - min(index, held ?? index), waited)
    }

    public var isBehind: Bool { missingEntries > Self.toleratedEntries || waited > Self.toleratedWait }
}
