package import Addresses
package import ClusterHealth
import DocumentFiles
package import MetricsServer
package import ProbeKinds
import WatchList

/// The parameters of a request to `/probe`, with blackbox_exporter's defaults.
package struct ProbeQuery: Sendable {
    let address: String
    let module: String
    package let hostname: String
    /// The probe's timeout according to the request, before the module's own timeout is applied.
    package let timeoutMilliseconds: UInt32

    /// An error response, which has no metrics.
    package struct Refusal: Error {
        package let status: Int
        package let text: String

        package init(status: Int, text: String) {
            self.status = status
            self.text = text
        }
    }

    private static let timeoutHeader = "X-Prometheus-Scrape-Timeout-Seconds"
    private static let defaultSeconds = 120.0
    private static let maximumSeconds = 3_600.0
    /// The time that is subtracted from the scrape timeout, so that the response reaches Prometheus in time.
    private static let marginSeconds = 0.5

    package init(_ request: WebRequest) throws(Refusal) {
        let header = request.header(Self.timeoutHeader) ?? ""
        guard let given = header.isEmpty ? 0 : Double(header), !given.isNaN else {
            throw Refusal(status: 500, text: "\(Self.timeoutHeader) is not a number")
        }
        let seconds = given > 0 ? min(given, Self.maximumSeconds) : Self.defaultSeconds
        timeoutMilliseconds = max(1, UInt32(((seconds > Self.marginSeconds ? seconds - Self.marginSeconds : seconds) * 1_000).rounded()))
        address = Address.decoded(parameter: request.queryValue("target") ?? "")
        guard !address.isEmpty else { throw Refusal(status: 400, text: "Target parameter is missing") }
        module = request.queryValue("module").flatMap { $0.isEmpty ? nil : $0 } ?? "http_2xx"
        hostname = request.queryValue("hostname") ?? ""
        guard hostname.utf8.allSatisfy({ $0 > 32 && $0 != 127 }) else { throw Refusal(status: 400, text: "The hostname is not valid") }
        guard !module.hasPrefix(Target.builtInPrefix) else { throw unknownModule }
    }

    package var unknownModule: Refusal { Refusal(status: 400, text: "Unknown module \(module.quoted)") }

    /// The requested target as it would appear in the target set, assuming that a module file defines its module.
    package var fileTarget: Target {
        do {
            return try Target(address: address, module: module, hostname: hostname)
        } catch {
            // A target that cannot be replicated, such as a URL with a password, can still be probed.
            var target = Target(name: "", address: address)
            target.module = module
            target.hostname = hostname
            return target
        }
    }

    /// The target to probe for this request. A built-in module is used only if the node has no module file.
    package func target(among modules: ModuleSet) throws(AddressError) -> Target {
        guard modules.digest == nil, let builtIn = BuiltInModule(named: module) else { return fileTarget }
        var target = try builtIn.target(address)
        target.hostname = hostname
        return target
    }
}
