import Alerting
package import ExporterConfiguration
import HostCollectors
package import ProbeOptions
import Synchronization

/// Caches the content of `--alert.alertmanager-config-file`. The file is read again after a minute, and after a failed request, so that
/// tokens and certificates can rotate. While the file cannot be read, its last valid content stays in use.
final class AlertmanagerOptions: Sendable {
    private let settings: NodeConfiguration.Alerts
    private let lane: BlockingLane = BlockingLane(name: "alertmanager", timeout: .seconds(2))
    private let known: Mutex<(value: HTTPClientOptions, until: ContinuousClock.Instant)?> = Mutex(nil)

    init(_ settings: NodeConfiguration.Alerts) { self.settings = settings }

    func current() async throws(DeliveryFailure) -> HTTPClientOptions {
        guard settings.clientFile != nil else { return HTTPClientOptions() }
        // Retry, because at startup another request may be reading the file.
        for _ in 0..<40 {
            let former: (value: HTTPClientOptions, until: ContinuousClock.Instant)? = known.withLock { $0 }
            if let former, former.until > .now { return former.value }
            let outcome: BlockingLane.Outcome<Result<HTTPClientOptions, any Error>> = await lane.run { [settings] in
                Result { try settings.client() }
            }
            if case .returned(.success(let value), _) = outcome {
                known.withLock { $0 = (value, .now + .seconds(60)) }
                return value
            }
            if let former { return former.value }
            if case .returned(.failure(let error), _) = outcome { throw DeliveryFailure(text: "\(error)") }
            do { try await Task.sleep(for: .milliseconds(50)) } catch { break }
        }
        throw DeliveryFailure(text: "this node is too slow to read --alert.alertmanager-config-file")
    }

    func doubt() { known.withLock { $0?.until = .now } }
}

extension NodeConfiguration.Alerts {
    /// Reads `--alert.alertmanager-config-file`. Blocks on the disk.
    package func client() throws(OptionError) -> HTTPClientOptions {
        guard let clientFile else { return HTTPClientOptions() }
        return try HTTPClientOptions(file: clientFile)
    }
}
