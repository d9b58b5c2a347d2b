import ClusterHealth
import Findings
import Lifecycle
import Logging

/// Applies changes to `FollowedFiles` while the node runs, and warns before a certificate expires.
struct FileFollower: Service {
    let files: FollowedFiles
    let findings: FindingBoard
    let logger: Logger
    /// How long a read may take before the disk is reported as not responding.
    var timeout: Duration = .seconds(5)

    func run() async throws {
        let poller: FilePoller = FilePoller(name: files.name, findings: findings, interval: files.interval, timeout: timeout)
        await poller.run(FileWatch(words: files.words), read: { Result { try files.reload() } }) { outcome, watch in
            if let outcome, let line = watch.looked(outcome, expirySeconds: files.expirySeconds()) {
                let errors: [String] = line.level == .error ? [line.text] : []
                findings.report([Finding(.securityFileRefused, of: findings.member, lines: errors)], from: files.name)
                if errors.isEmpty { say(line) }
            }
            let now: Int64 = SystemClock.wall().milliseconds / 1_000
            say(watch.reminder(expirySeconds: files.warningTime() ?? now <= now ? files.expirySeconds() : nil, nowSeconds: now))
        }
    }

    private func say(_ line: FileWatch.Line?) {
        if let line { logger.log(level: line.level, "\(line.text)") }
    }
}
