/// What a member reports about its own files, so that any node can name a machine that is set up differently. It contains no secret, and no
/// hash of one.
public struct MemberSetup: Equatable, Sendable {
    /// The release whose `init` wrote the member's files. Empty if the user wrote them.
    public var filesVersion: String = ""
    /// Whether the member's web port requires a password. Nil if the member runs a version before 0.4.0.
    public var hasWebPassword: Bool?
    /// Whether `--watch.protect` holds back the member's target list. Nil after each start, until the member knows.
    public var isListHeld: Bool?
    /// Which of the member's certificates expires first, such as `the member certificate`. Empty if none expires soon.
    public var certificate: String = ""
    public var certificateExpiry: WallTime?

    /// The value of `certificate` that stands for the web port's certificate.
    public static let webCertificate: String = "the web port's certificate"

    public init() {}

    /// Whether the member's program is new enough to report these fields.
    public var isReported: Bool { hasWebPassword != nil }
}
