/// Estimates the round-trip time that a network path has without load. The estimate is the shortest recent measurement, because queues,
/// lost packets and busy processes can only make a measurement longer.
public struct PathDelay: Equatable, Sendable {
    private var former: Duration?
    private var current: Duration?
    private var count: Int = 0

    /// The number of measurements in one window. The estimate covers the current window and the previous one.
    private static let window: Int = 64

    public init() {}

    /// The shortest recent round trip, or nil before the first measurement.
    public var roundTrip: Duration? { current.map { min($0, former ?? $0) } }

    public mutating func measured(_ roundTrip: Duration) {
        if count == PathDelay.window {
            former = current
            current = nil
            count = 0
        }
        current = min(current ?? roundTrip, roundTrip)
        count += 1
    }
}
