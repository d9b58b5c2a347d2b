import RaftCore

/// What an operator tells the readers of the public page.
public struct Notice: Equatable, Sendable {
    public let id: UInt32
    public let text: String
    /// The public title of the target that the notice is about, or empty if there is none. Later edits of the target list do not change it.
    public let target: String
    public let start: WallTime
    /// When the notice ends. Nil if it lasts until an operator ends it.
    public var end: WallTime?
    /// Whether an operator has ended the notice. This keeps a leader whose clock is behind from showing the notice again.
    public var isEnded: Bool

    public static let maximumTextBytes: Int = 1_000

    public init(id: UInt32, text: String, target: String, start: WallTime, end: WallTime?, isEnded: Bool = false) {
        self.id = id
        self.text = text
        self.target = target
        self.start = start
        self.end = end
        self.isEnded = isEnded
    }

    public func isActive(at wall: WallTime) -> Bool { !isEnded && end.map { wall < $0 } ?? true }
}

/// The notices, as a part of the replicated view. Only the leader runs a `Command`. The replicas just store the resulting notices.
public struct Notices: Equatable, Sendable {
    /// All stored notices, oldest first.
    public private(set) var all: [Notice]
    /// The greatest ID so far.
    public private(set) var lastID: UInt32

    public enum Command: Equatable, Sendable {
        /// Adds a notice. If an active notice has the same text and target, only that notice's end time is updated, so the command is safe
        /// to repeat.
        case add(text: String, target: String, seconds: UInt32?)
        /// Ends or deletes a notice. The ID may be omitted if exactly one notice is active.
        case end(id: UInt32?, deletes: Bool)
    }

    public enum Refusal: Error, Equatable, Sendable {
        case tooMany
        case notActive(id: UInt32?)
        case ambiguous([UInt32])
    }

    public static let maximumActive: Int = 5
    /// How many notices are stored. At this limit, a new notice replaces the oldest one that has ended.
    public static let maximumKept: Int = 50

    public init(all: [Notice] = [], lastID: UInt32 = 0) {
        self.all = all
        self.lastID = lastID
    }

    /// The notices that are active, or that ended within the 90 days of the uptime history.
    public func kept(at wall: WallTime) -> [Notice] {
        all.filter { wall.milliseconds &- ($0.end ?? wall).milliseconds < UptimeWindow.quarter.milliseconds }
    }

    func applying(_ command: Command, at wall: WallTime) throws(TargetSetRefusal) -> Notices {
        var next: Notices = self
        let active: [Int] = all.indices.filter { all[$0].isActive(at: wall) }
        switch command {
        case .add(let text, let target, let seconds):
            let end: WallTime? = seconds.map { WallTime(milliseconds: wall.milliseconds &+ Int64($0) * 1_000) }
            if let same = active.first(where: { all[$0].text == text && all[$0].target == target }) {
                next.all[same].end = end
                return next
            }
            guard active.count < Self.maximumActive else { throw .notice(.tooMany) }
            if all.count >= Self.maximumKept, let oldest = all.firstIndex(where: { !$0.isActive(at: wall) }) { next.all.remove(at: oldest) }
            next.lastID &+= 1
            next.all.append(Notice(id: next.lastID, text: text, target: target, start: wall, end: end))
        case .end(let id, let deletes):
            let meant: [Int] = (deletes && id != nil ? Array(all.indices) : active).filter { id == nil || all[$0].id == id }
            guard let position = meant.first else { throw .notice(.notActive(id: id)) }
            guard meant.count == 1 else { throw .notice(.ambiguous(meant.map { all[$0].id })) }
            next.all[position].end = max(wall, all[position].start)
            next.all[position].isEnded = true
            if deletes { next.all.remove(at: position) }
        }
        return next
    }

    func add(to checksum: inout WordChecksum) {
        checksum.add(UInt64(lastID))
        for notice in all {
            checksum.add(UInt64(notice.id) << 1 | (notice.isEnded ? 1 : 0))
            for time in [notice.start, notice.end ?? notice.start] { checksum.add(UInt64(truncatingIfNeeded: time.milliseconds)) }
            for text in [notice.text, notice.target] { checksum.add(Array(text.utf8)) }
        }
    }
}
