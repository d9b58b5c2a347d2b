import CCommit

/// The version of this program, and how it was built.
public enum BuildInfo {
    /// The version without the commit.
    public static let release = "2.2.0"

    /// The commit of the build, such as `ace37b2`, or `ace37b2.dirty` with uncommitted changes. Empty if the commit is unknown.
    public static let commit = unsafe String(cString: quorum_commit())

    /// The full version, such as `2.0.0+ace37b2`. Source: Semantic Versioning 2.0.0, §10.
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
