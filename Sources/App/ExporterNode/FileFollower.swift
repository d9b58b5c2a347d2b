import ClusterHealth
import HealthProbes
import Logging
import ServiceLifecycle

/// Applies changes of some files while the node runs, and warns before a certificate ends.
struct FileFollower: Service {
    let files: FollowedFiles
    let logger: Logger
    private let lane: BlockingLane

    /// - Parameter patience: how long the disk may take, before the log says that it does not answer.
    init(files: FollowedFiles, logger: Logger, patience: Duration = .seconds(5)) {
        self.files = files
        self.logger = logger
        lane = BlockingLane(name: "files", timeout: patience)
    }

    /// The disk, for example of another machine, does not answer.
    struct Hanging: Error, CustomStringConvertible {
        let description: String
    }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            var watch = FileWatch(words: files.words)
            while !Task.isCancelled {
                let outcome = await reload()
                if Task.isCancelled { return }
                say(watch.looked(outcome, expirySeconds: files.expirySeconds()))
                let now = SystemClock.wall().milliseconds / 1_000
                say(watch.reminder(expirySeconds: files.expirySeconds(), nowSeconds: now))
                do {
                    try await Task.sleep(for: files.interval)
                } catch {
                    return
                }
            }
        }
    }

    private func reload() async -> Result<Bool, any Error> {
        let reload = files.reload
        switch await lane.run({ Result { try reload() } }) {
        case .returned(let outcome, _): return outcome
        case .timedOut, .occupied: return .failure(Hanging(description: "\(files.name) cannot be read: the disk does not respond"))
        }
    }

    private func say(_ line: FileWatch.Line?) {
        if let line { logger.log(level: line.level, "\(line.text)") }
    }
}
