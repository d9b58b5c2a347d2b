import DocumentFiles
import ExporterConfiguration

/// The validated content of setup.yml.
struct SetupPlan: Sendable {
    /// The path of setup.yml, for error messages.
    let path: String
    let secrets: SecretFiles
    let cluster: String
    let machines: [Machine]
    let initialMembers: [String]
    let usesDocker: Bool
    let webPassword: WebPassword?
    let notifiesSomebody: Bool
    let hasHeartbeat: Bool
    let routes: AlertmanagerRoutes
    let routeChanges: RouteChanges
    let alertmanagerFlags: [String]
    /// The Alertmanagers that the user already runs. If there are none, each machine gets its own.
    let existingAlertmanagers: [WebURL]
    /// Each machine's settings from setup.yml, by the machine's name. They include the settings for all nodes.
    let settings: [String: NodeSettings]
    /// Warnings about valid entries that are unlikely to notify anybody, from `SetupReader.doubts`.
    let doubts: [String]

    private static let keys: [String] = [
        "cluster", "machines", "initial-members", "notify", "warnings", "owners", "heartbeat", "settings", "machine-settings",
        "alertmanager", "existing-alertmanagers", "docker", WebPassword.key,
    ]
    /// The most Alertmanagers that a node accepts.
    private static let maximumAlertmanagers: Int = 8

    init(_ document: YAMLValue, path: String, secrets: SecretFiles = SecretFiles()) throws(SetupError) {
        let reader: SetupReader = SetupReader(path: path, secrets: secrets)
        try reader.check(document, hasOnly: SetupPlan.keys)
        self.path = path
        self.secrets = secrets
        cluster = try reader.text(document["cluster"] ?? .text("default"), "cluster")
        try SetupPlan.check(cluster: cluster, flag: "\(path): cluster")
        machines = try reader.machines(document["machines"] ?? document)
        initialMembers = try reader.texts(document["initial-members"], "initial-members")
        guard !initialMembers.isEmpty else {
            throw SetupError("\(path): initial-members is missing; allowed: the names of the machines that bootstrap the cluster, or did")
        }
        usesDocker = try reader.boolean(document["docker"] ?? .text("false"), "docker")
        webPassword = try WebPassword(namedIn: document, reader: reader)
        existingAlertmanagers = try SetupPlan.parse(
            alertmanagers: try reader.texts(document["existing-alertmanagers"], "existing-alertmanagers"),
            flag: "\(path): existing-alertmanagers")
        settings = try reader.settings(document, of: machines)
        let global: YAMLValue? = existingAlertmanagers.isEmpty ? document["alertmanager"]?["global"] ?? .nothing : nil
        var routes: AlertmanagerRoutes = try reader.routes(
            document, defaults: ReceiverDefaults(global: global, hosts: machines.map(\.host)),
            fixedLabels: SetupPlan.alertLabels(cluster: cluster) + settings.values.flatMap { $0.elements("alert.label") })
        routes.lengthenTargetWait(bySeconds: settings.values.map(\.urlDelaySeconds).max() ?? 0)
        self.routes = routes
        doubts = reader.doubts(about: document)
        var additions: YAMLValue = document["alertmanager"] ?? .nothing
        try reader.check(additions, hasOnly: RouteChanges.keys + ["flags"])
        guard additions.isEmpty || existingAlertmanagers.isEmpty else {
            throw reader.error(additions, "alertmanager has no effect with existing-alertmanagers. Change those themselves")
        }
        alertmanagerFlags = try reader.flags(additions["flags"])
        additions["flags"] = nil
        routeChanges = RouteChanges(document: additions)
        let added: [String] = additions["receivers"]?.items.compactMap { $0["name"]?.text } ?? []
        notifiesSomebody = document["notify"]?.isEmpty == false || added.contains("pager")
        hasHeartbeat = document["heartbeat"]?.isEmpty == false || added.contains("heartbeat")
        // Refuse a second definition of the heartbeat's receiver. That definition could use the same integration as the pager, and the dead
        // man's switch would then keep getting heartbeats while pages fail.
        if document["heartbeat"]?.isEmpty == false,
            let second = additions["receivers"]?.items.first(where: { $0["name"]?.text == "heartbeat" })
        {
            throw reader.error(second, "the key heartbeat already makes this receiver. Remove one of the two")
        }
    }

    var runsAlertmanager: Bool { existingAlertmanagers.isEmpty }

    /// Whether the nodes may bootstrap a cluster. They may only while the machines are exactly the initial members, so that a later or
    /// emptied machine never starts a second cluster. A single machine always may, because it has nobody to join.
    var bootstraps: Bool { machines.count == 1 || Set(machines.map(\.name)) == Set(initialMembers) }

    /// The value of `--alert.alertmanager`, which is the same on all nodes.
    var alertmanagerURLs: [String] {
        guard runsAlertmanager else { return existingAlertmanagers.map { "\($0.scheme)://\($0.authority)\($0.path)" } }
        // A single machine need not resolve its own name.
        return machines.count == 1 ? [SetupPlan.localAlertmanager] : machines.map { "https://" + $0.address(.alertmanager) }
    }

    static let localAlertmanager: String = "https://localhost:\(Port.alertmanager.rawValue)"

    static func check(cluster: String, flag: String) throws(SetupError) {
        guard cluster.wholeMatch(of: /[A-Za-z0-9._\-]{1,63}/.matchingSemantics(.unicodeScalar)) != nil else {
            throw SetupError("\(flag) \(cluster.quoted) is not a name; allowed: 1 to 63 of the characters A-Z a-z 0-9 . _ -")
        }
    }

    static func parse(alertmanagers: [String], flag: String) throws(SetupError) -> [WebURL] {
        guard alertmanagers.count <= maximumAlertmanagers else {
            throw SetupError("\(flag) is given \(alertmanagers.count) times; allowed: at most \(maximumAlertmanagers)")
        }
        var urls: [WebURL] = []
        for text in alertmanagers {
            guard let url = WebURL(text), !url.path.contains("/api/v2") else {
                throw SetupError(
                    "\(flag) is not a usable URL; allowed: http://host:port or https://host:port, with an optional path, "
                        + "and without /api/v2, a user or a query. A password goes into the node's alert.alertmanager-config-file")
            }
            guard !urls.contains(url) else { throw SetupError("\(flag) \(text.quoted) is given twice") }
            urls.append(url)
        }
        return urls
    }
}
