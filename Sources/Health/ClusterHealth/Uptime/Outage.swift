/// The time from being down outside maintenance to being up again.
public struct Outage: Equatable, Sendable {
    public let start: WallTime
    /// Nil while it lasts.
    public internal(set) var end: WallTime?
    /// Without maintenance and time without data.
    public internal(set) var downMilliseconds: Int64 = 0
    /// The reason at its start.
    public let reason: String
    /// Only while it lasts.
    var details: Details?

    /// Its length, as every outlet tells it.
    public var seconds: Int64 { (downMilliseconds + 500) / 1_000 }

    /// How many are listed for each target. Older ones still count.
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
