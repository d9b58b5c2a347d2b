import DocumentFiles
import ExporterConfiguration

/// What `quorum-exporter init` was asked for, checked.
///
///     let plan = try SetupPlan(machines: ["a.example", "b.example", "c.example"], cluster: "production", notify: [url])
///     let files = try plan.files(now: now)
///     print(plan.nextSteps(in: "setup"))
public struct SetupPlan: Sendable {
    let machines: [Machine]
    let cluster: String
    let notify: [Receiver]
    let heartbeat: ReceiverURL?
    let routes: AlertmanagerRoutes
    /// Those that the user runs already. Without any, each machine gets its own.
    let existingAlertmanagers: [WebURL]

    /// As many as a node takes.
    private static let maximumAlertmanagers: Int = 8

    /// - Parameters:
    ///   - machines: each `HOST` or `NAME=HOST`.
    ///   - formats: of the receivers whose URLs tell none.
    public init(
        machines: [String], cluster: String, notify: [String] = [], formats: [String] = [], heartbeat: String? = nil,
        alertmanagers: [String] = []
    ) throws(SetupError) {
        self.machines = try Machine.all(machines)
        guard cluster.wholeMatch(of: /[A-Za-z0-9._\-]{1,63}/.matchingSemantics(.unicodeScalar)) != nil else {
            throw SetupError("--cluster.name \(cluster.quoted) is not a name; allowed: 1 to 63 of the characters A-Z a-z 0-9 . _ -")
        }
        self.cluster = cluster
        self.notify = try Receiver.all(notify, formats: formats)
        if let heartbeat { self.heartbeat = try ReceiverURL(heartbeat, flag: "--heartbeat") } else { self.heartbeat = nil }
        routes = try AlertmanagerRoutes(pages: self.notify, heartbeat: self.heartbeat)
        existingAlertmanagers = try SetupPlan.parse(alertmanagers: alertmanagers)
    }

    var runsAlertmanager: Bool { existingAlertmanagers.isEmpty }

    /// The same on all nodes.
    var alertmanagerURLs: [String] {
        guard runsAlertmanager else { return existingAlertmanagers.map { "\($0.scheme)://\($0.authority)\($0.path)" } }
        // A single machine need not resolve its own name.
        return machines.count == 1 ? [SetupPlan.localAlertmanager] : machines.map { "https://" + $0.address(.alertmanager) }
    }

    static let localAlertmanager: String = "https://localhost:\(Port.alertmanager.rawValue)"

    private static func parse(alertmanagers: [String]) throws(SetupError) -> [WebURL] {
        guard alertmanagers.count <= maximumAlertmanagers else {
            throw SetupError("--alertmanager is given \(alertmanagers.count) times; allowed: at most \(maximumAlertmanagers)")
        }
        var urls: [WebURL] = []
        for text in alertmanagers {
            guard let url = WebURL(text), !url.path.contains("/api/v2") else {
                throw SetupError(
                    "--alertmanager is not a usable URL; allowed: http://host:port or https://host:port, with an optional path, "
                        + "and without /api/v2, a user or a query. A password goes into the node's alert.alertmanager-config-file")
            }
            guard !urls.contains(url) else { throw SetupError("--alertmanager \(text.quoted) is given twice") }
            urls.append(url)
        }
        return urls
    }
}
