/// What a member reports about its own files, so that any node can name a machine that is set up differently. It contains neither secrets
/// nor hashes of secrets.
public struct MemberSetup: Equatable, Sendable {
    /// The release whose `init` wrote the member's files. Empty if the user wrote them.
    public var filesVersion: String = ""
    /// Whether the member's web port requires a password. Nil in old stores.
    public var hasWebPassword: Bool?
    /// Whether the member holds back a part of its target files. Nil after each start, until the member has found that out.
    public var isListHeld: Bool?
    /// Whether the member has a `--watch.file`. Nil from version 2.0.
    public var hasTargetFiles: Bool?
    /// Which of the member's certificates expires first, such as `the member certificate`. Empty if none expires soon.
    public var certificate: String = ""
    public var certificateExpiry: WallTime?

    /// The value of `certificate` that stands for the web port's certificate.
    public static let webCertificate: String = "the web port's certificate"

    public init() {}

    /// Whether the sample has these fields. The samples in old stores do not.
    public var isReported: Bool { hasWebPassword != nil }
}
