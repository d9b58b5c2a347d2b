import ClusterHealth
import Diagnostics
import MetricsServer
import NodeReplica
import ProbeRuntime
import TargetProbes
import ViewDocuments

/// Probes a listed target once, for `probe --target`.
/// The node runs the probe, because the command may lack the node's modules, secrets and network.
///
/// Only the admin socket has this route, because the report includes the target's error response.
struct ListedProbeRoute: Sendable {
    let admin: AdminRoutes
    let settings: ProbeLoop.Settings

    var route: Route { Route(.get, "/api/v1/probe", handler: probe).catchingErrors }

    private func probe(_ request: WebRequest) async throws -> WebResponse {
        let view: ClusterHealthView = admin.driver.snapshot.view
        let name: String = request.queryValue("target") ?? ""
        let titles: TargetTitles = admin.reader.titles(of: view.targetSet)
        let meant: [Int] = titles.positions(meantBy: name, comparesSecrets: true)
        guard meant.count == 1 else {
            let message: String =
                titles.ambiguity(of: name, meant) ?? "no target is called \"\(Redaction.address(name))\"; \(titles.advice(for: name))"
            throw HTTPError(404, "not_found", verbatim: message)
        }
        let listed: Target = admin.reader.reading(of: view)[meant[0]].target
        let target: Target = view.targetSet.asProbed(listed)
        var own: ProbeSettings = settings.probes
        own.keepsErrorResponses = true
        let probes: OneOffProbes = OneOffProbes(own)
        let result: ProbeResult = await request.cancellingOnHangUp {
            await probes.run(target, modules: admin.modules.current, defaults: settings.timing)
        }
        await onOwnThread(probes.stop)
        return try admin.json(ProbeReport(result, of: target))
    }
}
