/// The round trip of a path itself: the shortest of the recent ones, because queues, lost packets and busy processes only add to it.
public struct PathDelay: Equatable, Sendable {
    private var former: Duration?
    private var current: Duration?
    private var count: Int = 0

    /// A measurement counts for one to two times so many later ones.
    private static let window: Int = 64

    public init() {}

    /// Nil before the first measurement.
    public var roundTrip: Duration? { current.map { min($0, former ?? $0) } }

    public mutating func measured(_ roundTrip: Duration) {
        if count == PathDelay.window { (former, current, count) = (current, nil, 0) }
        current = min(current ?? roundTrip, roundTrip)
        count += 1
    }
}
