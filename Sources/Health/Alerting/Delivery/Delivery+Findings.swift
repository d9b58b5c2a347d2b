import ClusterHealth
public import Findings
public import RaftCore

extension Delivery {
    /// The findings that say why this node's alerts do not reach its Alertmanagers. Failing receivers have their own alerts instead.
    public func findings(of member: String, urls: [String], at now: MonotonicInstant) -> [Finding] {
        var found: [Finding] = settingsDiffer(at: now) ? [Finding(.alertSettingsDiffer, names: [member])] : []
        for (url, report) in zip(urls, reports(at: now)) {
            if let error = report.error { found.append(Finding(.alertmanagerFailing, of: url, names: [member], cause: "Cause: \(error)")) }
            if let doubt = report.warning { found.append(Finding(.alertsUnconfirmed, of: url, names: [member], cause: "Cause: \(doubt)")) }
            if let rule = report.mutingRule, !found.contains(where: { $0.kind == .outagesInhibited }) {
                found.append(Finding(.outagesInhibited, names: [member], cause: "It is inhibit rule number \(rule + 1) of \(url)"))
            }
        }
        return found
    }
}
