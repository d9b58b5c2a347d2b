import HealthProbes
import Logging
import NodeReplica
import ServiceLifecycle
import StatusDocuments

/// Reloads the module file when it changes, and logs when other voters have other modules.
struct ModuleService: Service {
    let modules: ActiveModules
    let driver: NodeDriver
    let member: String
    let logger: Logger
    private let lane = BlockingLane(name: "module-file", timeout: .seconds(5))

    /// A file that changes on all nodes at once differs for fewer polls than this.
    private static let pollsBeforeWarning = 5

    func run() async throws {
        await cancelWhenGracefulShutdown {
            var (isHanging, differingPolls) = (false, 0)
            while !Task.isCancelled {
                switch await lane.run({ modules.poll() }) {
                case .returned: isHanging = false
                case .timedOut, .occupied:
                    if !isHanging, !Task.isCancelled { logger.error("the module file cannot be read: the disk does not respond") }
                    isHanging = true
                }
                let others = modules.differingVoters(in: driver.snapshot.view, own: member)
                differingPolls = others.isEmpty ? 0 : differingPolls + 1
                if differingPolls == Self.pollsBeforeWarning {
                    logger.warning("this node's probe modules differ from those of \(Words.list(others))")
                }
                do {
                    try await Task.sleep(for: .seconds(1))
                } catch {
                    return
                }
            }
        }
    }
}
