public import Addresses
import ClusterHealth
import Foundation
import ProbeHTTP
public import ProbeOptions
public import ProbeRuntime

/// The `grpc` prober: calls `grpc.health.v1.Health/Check`, and succeeds when the service is `SERVING`.
public struct GRPCProbe: ConfigurableKind {
    private let client: HTTPClient
    private let preference: IPPreference
    private let usesTLS: Bool
    private let message: [UInt8]
    private var metadata = HeaderFields()

    public init(_ options: OptionSection) throws(OptionError) {
        var clientOptions = HTTPClientOptions()
        clientOptions.tls = try TLSOptions(options.section("tls_config"))
        clientOptions.followsRedirects = false
        var client = HTTPClient(clientOptions)
        client.requiresHTTP2 = true
        self.client = client
        preference = try IPPreference(options)
        usesTLS = try options.bool("tls") ?? false
        if options.has("tls_config"), !usesTLS { options.warn("tls_config", "has no effect without tls: true") }
        message = HealthCheck.request(service: try options.string("service") ?? "")
        for header in try options.headerLists("metadata") {
            let name = header.name.lowercased()
            let value = header.value.revealed
            metadata.fields.append((name, name.hasSuffix("-bin") ? Data(value.utf8).base64EncodedString().filter { $0 != "=" } : value))
        }
    }

    public func check(_ address: String) throws(AddressError) { _ = try HTTPURL(parsing: address) }

    public func start(_ run: ProbeRun) {
        let call = Call()
        run.onFinish = { run.metrics = call.metrics }
        guard let request = run.parsedAddress({ text throws(AddressError) in try request(for: text, in: run) }) else { return }
        // As in blackbox_exporter, the name must have an address that the preference allows.
        run.resolve(request.url.endpoint, .preferred(preference)) { _ in
            call.metrics.code = .unavailable
            run.onTimeout = { call.metrics.code = .deadlineExceeded }
            var client = client
            // Apply the IP preference only if fallback is off. Otherwise try every address, as gRPC clients do.
            if !preference.allowsFallback { client.preference = preference }
            HTTPTransfer(request, client: client, run: run, handler: call).start()
        }
    }

    /// Builds the health check's request. The address's scheme is ignored: the option `tls` alone selects TLS and the default port.
    private func request(for address: String, in run: ProbeRun) throws(AddressError) -> HTTPRequest {
        let authority: String = try HTTPURL(parsing: address).authority
        let url: HTTPURL = try HTTPURL(parsing: (usesTLS ? "https://" : "http://") + authority + "/grpc.health.v1.Health/Check")
        var request = HTTPRequest(url)
        request.method = "POST"
        request.authority = HTTPURL.authority(
            host: usesTLS ? client.options.tls.serverName ?? url.host : url.host, port: usesTLS ? nil : url.port)
        request.headers = metadata
        request.headers["content-type"] = "application/grpc"
        request.headers["te"] = "trailers"
        request.headers["user-agent"] = run.userAgent
        request.body = message
        return request
    }

    private final class Call: ResponseHandler {
        var metrics = Metrics()

        func body(for head: ResponseHead, of transfer: HTTPTransfer) -> ResponseBody? {
            HealthCheck.isGRPC(head) ? ResponseBody(limit: HealthCheck.maximumBytes, keptIn: .shared) : nil
        }

        func finish(_ transfer: HTTPTransfer, head: ResponseHead, failure: HTTPFailure?) {
            if let failure { return transfer.run.fail(failure) }
            do {
                let status = try HealthCheck.status(head: head, body: transfer.body.content?.bytes, trailers: transfer.trailers)
                metrics = Metrics(code: .ok, status: status)
                guard status != "SERVING" else { return transfer.run.succeed() }
                transfer.run.fail(HTTPFailure(reason: "not serving", "the health check says \(status)"))
            } catch {
                metrics.code = error.code
                transfer.run.fail(HTTPFailure(reason: "gRPC status \(error.code.rawValue)", "\(error.code.name): \(error.detail)"))
            }
        }
    }

    private struct Metrics: ProbeMetrics {
        /// The gRPC status; nil until the call begins.
        var code: HealthCheck.Code?
        var status: String?

        func phases(of result: ProbeResult) -> [ProbePhase] {
            let lookup: ProbePhase = result.total("resolve")
            return code == nil ? [lookup] : [lookup, ProbePhase(name: "check", duration: max(.zero, result.duration - lookup.duration))]
        }

        func samples(of result: ProbeResult) -> [ProbeSample] {
            let tls = code == .ok ? result.tls : nil
            var samples: [ProbeSample] = ProbeSample.phases(
                "probe_grpc_duration_seconds", help: "Seconds in each phase of the health check.", phases(of: result))
            samples.append(ProbeSample("probe_grpc_ssl", help: "Whether the response came over TLS.", value: tls == nil ? 0 : 1))
            samples.append(ProbeSample("probe_grpc_status_code", help: "gRPC status of the call.", value: Double(code?.rawValue ?? 0)))
            for name in HealthCheck.statuses where code != nil {
                samples.append(
                    ProbeSample(
                        "probe_grpc_healthcheck_response", help: "1 for the status that the service reports.",
                        labels: [Target.Label(name: "serving_status", value: name)], value: name == status ? 1 : 0))
            }
            return samples + (tls.map { [$0.earliestExpirySample, $0.versionSample, $0.chainInfoSample] } ?? [])
        }
    }
}
