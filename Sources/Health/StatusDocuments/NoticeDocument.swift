/// An item of `GET /api/v1/notices` on the admin socket.
public struct NoticeDocument: Codable, Equatable, Sendable {
    public var id: UInt32
    public var text: String
    /// The public title of the target that the notice is about.
    public var target: String?
    public var start: Timestamp
    /// When the notice ends. Absent if it lasts until an operator ends it.
    public var end: Timestamp?
    public var isActive: Bool

    enum CodingKeys: String, CodingKey {
        case id, text, target, start, end
        case isActive = "active"
    }

    public init(id: UInt32, text: String, target: String?, start: Timestamp, end: Timestamp?, isActive: Bool) {
        self.id = id
        self.text = text
        self.target = target
        self.start = start
        self.end = end
        self.isActive = isActive
    }
}
