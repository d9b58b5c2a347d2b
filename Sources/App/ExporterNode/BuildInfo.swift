import CCommit

/// What this program is.
public enum BuildInfo {
    /// The version without the commit.
    public static let release = "1.4.0"

    /// Such as `ace37b2`, or `ace37b2.dirty` with uncommitted changes. Empty when the build did not know it.
    public static let commit = unsafe String(cString: quorum_commit())

    /// Such as `0.2.0+ace37b2`. Source: Semantic Versioning 2.0.0, §10.
    public static let version = commit.isEmpty ? release : "\(release)+\(commit)"

    /// The compiler's version, as far as the source can tell.
    public static let swiftVersion: String = {
        #if compiler(>=6.3)
            return "6.3"
        #elseif compiler(>=6.2)
            return "6.2"
        #else
            return "6"
        #endif
    }()
}
