import Foundation
import Glibc

/// What this process may do. Being root does not tell, because root in a container often may not mount.
public enum Privileges {
    /// Whether a test that mounts should run. The mount that finds it out vanishes with its namespace.
    public static let mayMount: Bool = allows {
        (try? SystemCommand.run(["unshare", "--mount", "mount", "-t", "tmpfs", "tmpfs", "/tmp"])) != nil
    }

    /// Whether a test that needs root should run. With `QUORUM_STRICT=1` it always runs for root, and fails if the machine refuses.
    static func allows(_ attempt: () -> Bool) -> Bool {
        getuid() == 0 && (ProcessInfo.processInfo.environment["QUORUM_STRICT"] == "1" || attempt())
    }
}
