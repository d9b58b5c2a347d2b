import CSpawn
import Foundation
import OperatorCommands
import SetupFiles

/// Asks git what it would take from a directory. Only git knows its index, and the rules of the directories above.
struct Git {
    let directory: String

    private static let timeoutSeconds: Double = 10

    /// Without git or a repository, the directory's own `.gitignore` decides.
    func warnings(about change: SetupChange) -> [String] {
        var isAsked: Bool = true
        return change.secrets.filter { secret in
            let answer: Bool? = isAsked ? takes(secret.path) : nil
            isAsked = answer != nil
            return answer ?? secret.isListed
        }.map(\.warning)
    }

    /// Nil if git does not say. Source: git-check-ignore(1), which takes a tracked file as not ignored.
    private func takes(_ path: String) -> Bool? {
        let words: [String] = ["/usr/bin/env", "git", "-C", directory, "-c", "core.fsmonitor=", "check-ignore", "--quiet", "--", path]
        let texts: [String] = words + ProcessInfo.processInfo.environment.map { "\($0.key)=\($0.value)" }
        let pid: pid_t = unsafe quorum_spawn(texts.joined(separator: "\0"), texts.count, words.count, -1, "/dev/null")
        guard pid > 0 else { return nil }
        let deadline: Double = SystemCalls.monotonicSeconds() + Git.timeoutSeconds
        var status: Int32 = -1
        while unsafe waitpid(pid, &status, WNOHANG) == 0 {
            guard SystemCalls.monotonicSeconds() < deadline else {
                kill(pid, SIGKILL)
                return nil
            }
            usleep(1_000)
        }
        let (ignored, notIgnored): (Int32, Int32) = (0, 1 << 8)
        return status == ignored ? false : status == notIgnored ? true : nil
    }
}
