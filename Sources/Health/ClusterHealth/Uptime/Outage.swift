/// One outage of a target or member. It begins when the target or member is down outside maintenance, and ends when it is up again.
public struct Outage: Equatable, Sendable {
    public let start: WallTime
    /// When the outage ended. Nil while it lasts.
    public internal(set) var end: WallTime?
    /// The downtime, not counting maintenance and time without data.
    public internal(set) var downMilliseconds: Int64 = 0
    /// The cause at the start of the outage.
    public let reason: String
    /// The outage's details, which are kept only while it lasts.
    var details: Details?

    /// The outage's length, rounded to seconds.
    public var seconds: Int64 { (downMilliseconds + 500) / 1_000 }

    /// How many outages are listed for each target. Older ones still count in the totals.
    public static let maximumListed = 10
    static let maximumBytes = 300
    private static let maximumReasonScalars = 64

    init(start: Int64, reason: String) {
        self.start = WallTime(milliseconds: start)
        self.reason = String(reason.unicodeScalars.prefix(Outage.maximumReasonScalars))
    }

    init(packed: ArraySlice<UInt8>) {
        var reader = PackedReader(Array(packed))
        start = WallTime(milliseconds: reader.number())
        let length = reader.number()
        end = length == 0 ? nil : WallTime(milliseconds: start.milliseconds + length - 1)
        downMilliseconds = reader.number()
        reason = String(decoding: packed.dropFirst(reader.position), as: UTF8.self)
    }

    var packed: [UInt8] {
        var bytes: [UInt8] = []
        bytes.pack(start.milliseconds)
        bytes.pack(end.map { $0.milliseconds - start.milliseconds + 1 } ?? 0)
        bytes.pack(downMilliseconds)
        return bytes + reason.utf8
    }
}
