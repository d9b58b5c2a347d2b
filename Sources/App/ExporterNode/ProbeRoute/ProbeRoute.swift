import ClusterHealth
import Lifecycle
import MetricsServer
import NodeReplica
import ProbeEndpoint
import ProbeKinds
import ProbeRuntime
import RaftCore
import TargetProbes
import ViewDocuments

/// Serves blackbox_exporter's `/probe`. The response is the committed verdict if there is one. Otherwise this node probes the target alone,
/// unless the target names other probers.
///
/// These probes have their own threads and their own limit, so they delay neither other routes nor scheduled probes.
struct ProbeRoute: Service {
    /// The limit on probes in flight, each of which occupies a web connection. Verdicts are still served at the limit.
    static let maximumProbes = 1_000

    let driver: NodeDriver
    let documents: Documents
    let watcher: TargetWatcher
    let modules: ActiveModules
    let stored: StoredTargetSet?
    private let index = VerdictIndex()
    private let probes: OneOffProbes

    init(driver: NodeDriver, documents: Documents, watcher: TargetWatcher, modules: ActiveModules, stored: StoredTargetSet?) {
        self.driver = driver
        self.documents = documents
        self.watcher = watcher
        self.modules = modules
        self.stored = stored
        var settings: ProbeSettings = watcher.settings.probes
        // Do not ask for compression, because a server that compresses may buffer a streamed response. The probe would then have to be
        // repeated without compression, and a scrape has no time for that.
        settings.allowsCompression = false
        probes = OneOffProbes(settings, maximumInFlight: Self.maximumProbes)
    }

    /// The route for `/probe` without `--web.enable-probe`. Its requests are counted like those for any unknown path.
    static var disabled: Route {
        Route(.get, "/probe", label: "unknown", admission: .uncounted) { _ in
            .text("not found: start the node with --web.enable-probe to serve /probe", status: 404)
        }
    }

    var route: Route {
        Route(.get, "/probe", admission: .uncounted, always: .urgent) { request in
            do throws(ProbeQuery.Refusal) {
                return try await response(to: ProbeQuery(request), of: request).rendered(for: request)
            } catch {
                return .text(error.text, status: error.status)
            }
        }
    }

    /// Stops the probes at shutdown. This service must stop before the web server, which waits for the requests in flight.
    func run() async throws {
        do { try await gracefulShutdown() } catch {
            // Cancelled, because another service has failed.
        }
        await onOwnThread(probes.stop)
    }

    private func response(to query: ProbeQuery, of request: WebRequest) async throws(ProbeQuery.Refusal) -> ProbeResponse {
        if let verdict = verdict(on: query.fileTarget) { return verdict }
        let modules = modules.current
        var target: Target
        do {
            target = try query.target(among: modules)
        } catch {
            let result = ProbeResult(
                outcome: .failure(.invalidAddress), detail: "the module cannot use the address")
            return ProbeResponse(isUp: false, isVerdict: false, result: result)
        }
        if target.builtInModule != nil, let verdict = verdict(on: target) { return verdict }
        let snapshot: ReplicaSnapshot = driver.snapshot
        let own: String = proberName(in: snapshot)
        let reading: ViewReading = documents.reader.reading(of: snapshot.view)
        if stored?.excludes(own, from: target, unlessIn: snapshot) ?? index.excludes(own, from: target, in: reading) {
            throw .init(status: 503, text: "This node has no verdict, and the label \(Target.probersLabel) of the target names other nodes")
        }
        target = index.addingImportedChecks(to: target, in: reading)
        target.timeoutMilliseconds = query.timeoutMilliseconds
        let timeout: Duration
        switch modules.module(for: target) {
        case .failure(let reason): throw reason.isDefined ? .init(status: 503, text: reason.description) : query.unknownModule
        case .success(let module):
            if let conflict = (module.kind as? HTTPProbe)?.conflict(withHostname: query.hostname) {
                throw .init(status: 400, text: conflict)
            }
            timeout = TargetTiming(of: target, moduleTimeout: module.timeout, defaults: .standard).timeout
        }
        let result = await request.cancellingOnHangUp { [target] in await probes.run(target, modules: modules) }
        guard result.obstacle == nil else { throw .init(status: 503, text: "This node cannot probe: \(result.detail)") }
        if let problem = result.problem, !problem.isResponse, problem != .invalidAddress, watcher.isIsolated {
            throw .init(status: 503, text: "This node cannot probe: it reaches almost none of its targets. This probe: \(result.detail)")
        }
        return ProbeResponse(isUp: result.isSuccess, isVerdict: false, result: result, timeout: timeout)
    }

    /// This node's name as a prober. Empty for a learner, because only voters probe the targets whose `quorum_probers` names them.
    private func proberName(in snapshot: ReplicaSnapshot) -> String {
        snapshot.status.membership?.member(documents.own.id)?.role == .voter ? documents.own.name : ""
    }

    private func verdict(on target: Target) -> ProbeResponse? {
        let snapshot = driver.snapshot
        let reading: ViewReading = documents.reader.reading(of: snapshot.view)
        guard !documents.freshness.isStale(snapshot, at: SystemClock.moment()),
            let (id, isUp, isProbedHere) = index.verdict(on: target, in: reading, at: proberName(in: snapshot))
        else { return nil }
        guard isProbedHere else { return ProbeResponse(isUp: isUp, isVerdict: true, result: nil) }
        let measurements: ProbeMeasurements? = watcher.measurements
        // Prefer the last conclusive result while it is fresh, so that a single probe without a result leaves no gap in the metrics.
        let fresh: ProbeResult? = measurements?.conclusiveResult(of: id).flatMap {
            measurements?.timing(of: id)?.isFresh($0) == true ? $0 : nil
        }
        return ProbeResponse(
            isUp: isUp, isVerdict: true, result: fresh ?? measurements?.result(of: id), timeout: measurements?.timing(of: id)?.timeout)
    }
}
