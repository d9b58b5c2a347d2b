/// A step of a probe, such as `connect`, and the time that it took.
public struct PhaseDocument: Codable, Equatable, Sendable {
    public var name: String
    public var seconds: Double

    public init(name: String, seconds: Double) {
        self.name = name
        self.seconds = seconds
    }
}
