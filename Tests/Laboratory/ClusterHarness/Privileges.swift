import Foundation
import Glibc

/// What this process may do. Being root does not tell, because root in a container often may not mount.
public enum Privileges {
    /// Whether a test that mounts should run. With `QUORUM_STRICT=1` it always runs for root, and fails if root may not mount.
    public static let mayMount: Bool = {
        guard getuid() == 0 else { return false }
        if ProcessInfo.processInfo.environment["QUORUM_STRICT"] == "1" { return true }
        // The mount vanishes with its namespace.
        return (try? SystemCommand.run(["unshare", "--mount", "mount", "-t", "tmpfs", "tmpfs", "/tmp"])) != nil
    }()
}
