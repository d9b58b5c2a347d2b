/// What a member says of its own files, so that any node can name a machine that differs. It holds no secret, and no hash of one.
public struct MemberSetup: Equatable, Sendable {
    /// The release whose `init` wrote its files. Empty when they are the user's own.
    public var filesVersion: String = ""
    /// Nil from a program before version 0.4.0.
    public var hasWebPassword: Bool?
    /// Whether `--watch.protect` holds its target list. Nil until it knows, after each start.
    public var isListHeld: Bool?
    /// Which of its certificates expires first, such as `the member certificate`. Empty while none expires soon.
    public var certificate: String = ""
    public var certificateExpiry: WallTime?

    /// One value of `certificate`.
    public static let webCertificate: String = "the web port's certificate"

    public init() {}

    /// Whether the member's program knows these fields.
    public var isReported: Bool { hasWebPassword != nil }
}
