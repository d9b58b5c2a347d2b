import DocumentFiles

/// Writes the first setup.yml of a directory, from the flags of `init`. `SetupPlan` reads it.
public struct SetupDescription: Sendable {
    let cluster: String
    let machines: [Machine]
    public var usesDocker: Bool = false
    /// The values to write, by their keys in setup.yml. For a missing key, the file gets a commented example. The heading `settings:` is
    /// never commented out.
    var parts: YAMLValue = .nothing
    /// The secret files that `parts` refers to. Each contains one URL, or the web port's password.
    private(set) var secrets: [SetupFile] = []

    static let fileName: String = "setup.yml"
    private static let dockerPart: String = "\n\n# The machines run Docker, so each gets compose.yaml and .env.\ndocker: true"

    /// Validates the flags of `init`, and turns them into the content of setup.yml.
    ///
    /// - Parameter machines: each `HOST` or `NAME=HOST`.
    public init(
        machines: [String], cluster: String, notify: [String], formats: [String], heartbeat: String?, alertmanagers: [String]
    ) throws(SetupError) {
        self.cluster = cluster
        self.machines = try Machine.all(machines)
        try SetupPlan.check(cluster: cluster, flag: "--cluster.name")
        let receivers: [Receiver] = try Receiver.all(notify, formats: formats)
        let url: ReceiverURL? = try heartbeat.map { text throws(SetupError) in try ReceiverURL(text, flag: "--heartbeat") }
        _ = try AlertmanagerRoutes(pages: receivers, heartbeat: url)
        _ = try SetupPlan.parse(alertmanagers: alertmanagers, flag: "--alertmanager")
        let urls: [YAMLValue] = receivers.compactMap(\.text).enumerated().map { keep($0.element, as: "notify-\($0.offset + 1).url") }
        let heartbeatFile: YAMLValue? = heartbeat.map { keep($0, as: "heartbeat.url") }
        parts["notify"] = .list(urls)
        parts["heartbeat"] = heartbeatFile
        parts["existing-alertmanagers"] = .texts(alertmanagers)
        // Write these defaults into the new setup.yml. If they were in `generatedSettings`, an update would apply them to existing set-ups
        // too, and change their verdicts.
        parts["settings"] = .map([
            YAMLValue.Entry(key: "watch.follow-redirects", value: .text("true")),
            YAMLValue.Entry(key: "watch.url-interval", value: .text("15s")),
            YAMLValue.Entry(key: "events.responses", value: .text("true")),
            YAMLValue.Entry(key: "alert.stopped-for", value: .text("5m")),
        ])
        if alertmanagers.isEmpty { parts["settings"]?["alert.reload-on-return"] = .text("true") }
    }

    /// Generates a password for the web port.
    public mutating func addWebPassword() {
        let file: YAMLValue = keep(WebPassword.random(), as: "web.password")
        parts[WebPassword.key] = file
    }

    var file: SetupFile { SetupFile(SetupDescription.fileName, text + (usesDocker ? Self.dockerPart : "")) }

    /// The directory's setup.yml with `docker: true`. Nil if it has that already.
    static func addingDocker(in directory: SetupDirectory) throws(SetupError) -> SetupFile? {
        let value: YAMLValue? = try directory.yaml(fileName)?["docker"]
        guard value?.text != "true" else { return nil }
        // `mode` returns nil for a symbolic link, so a linked setup.yml is never replaced by a regular file.
        if value == nil, let mode = directory.mode(fileName), let text = try directory.decodedText(fileName) {
            let file: SetupFile = SetupFile(fileName, String(text.dropLast(text.last?.isNewline == true ? 1 : 0)) + dockerPart, mode: mode)
            let reread: Result<YAMLValue, any Error> = Result { try YAMLValue.read(file.bytes, path: fileName) }
            if case .success(let document) = reread, document["docker"] != nil { return file }
        }
        throw SetupError("--docker cannot change \(directory.shown(fileName)). Write docker: true into it yourself")
    }

    /// Adds a file with the secret, and returns the `{file: PATH}` that refers to it in setup.yml.
    private mutating func keep(_ secret: String, as name: String) -> YAMLValue {
        // Avoid the directory of a machine named `secrets`, because that directory is copied to the machine.
        let path: String = (machines.contains { $0.name == "secrets" } ? "_secrets/" : "secrets/") + name
        secrets.append(SetupFile(path, secret))
        return .map([YAMLValue.Entry(key: "file", value: .text(path))])
    }

    private var text: String {
        """
        # The whole set-up. After an edit, run `quorum-exporter init --update`, which says what to install.

        cluster: \(yamlText(cluster))

        # NAME: HOST, for 1, 3, 5 or 7 machines. The first has the target list, in \(SetupPlan.nodeDirectory)/targets.yml.
        machines:
        \(machines.map { "  \(YAMLValue.text($0.name).flow): \(YAMLValue.text($0.host).flow)" }.joined(separator: "\n"))

        # These bootstrap the cluster, and later machines only join it. Once it runs, leave this line as it is.
        initial-members: \(YAMLValue.texts(machines.map(\.name)).flow)

        # Who gets pages. Each file has a URL as for `init --notify`, or receivers in Alertmanager's syntax. Both may also stand here
        # in place of the file, but then keep this file out of git. With existing-alertmanagers, `receiver: NAME` names one of yours.
        \(part("notify", example: ["- file: secrets/pager.url"]))

        # Who gets warnings, if not the same. An empty list tells nobody.
        \(part("warnings", example: ["- file: secrets/chat.url"]))

        # A team gets the pages about its targets instead, by any label of the target list. The first match wins.
        # With the key warnings, it gets the warnings about them too.
        \(part("owners", example: SetupDescription.exampleOwner))

        # A dead man's switch, which tells you when all machines die. It gets a request every minute.
        \(parts["heartbeat"].map { "heartbeat: " + $0.flow } ?? "#heartbeat: {file: secrets/heartbeat.url}")

        # The password of the user \(WebPassword.user), for the status page and the metrics. Without this key, anyone can read them.
        \(parts[WebPassword.key].map { "web-password: " + $0.flow } ?? "#web-password: {file: secrets/web.password}")

        # Options of all nodes: man quorum-exporter. Put the files that they name beside this one.
        #
        # watch.url-interval is how often each node probes a URL. Other targets are probed every 5 s. A shorter interval pages sooner, and
        # costs your sites more traffic. Pages wait for it too, so that a dead rack is one notification.
        #
        # alert.stopped-for is how long a machine may be away after a clean shutdown, as for a reboot, before it pages.
        #
        # To keep the target list beside this file, and in git, write `watch.file: []` and deploy the list with `watch apply`.
        #
        # web.yml can turn on TLS. For a further user, it has this line, with the hash from `htpasswd -nBC 10 admin`:
        #   basic_auth_users: {admin: "$2y$10$…"}
        \(part("settings", example: SetupDescription.exampleSettings, isAlwaysThere: true))

        # Options of one node.
        \(part("machine-settings", example: ["\(machines[0].name):", "  web.external-url: https://monitor.example"]))

        # Additions to Alertmanager's configuration, in its own syntax, and further `flags`.
        # A route with the matchers of a generated one changes that one.
        \(part("alertmanager", example: ["route: {repeat_interval: 12h}", "flags: [--log.level=debug]"]))

        # Alertmanagers that you run yourself. The machines then get none, and the directory alertmanager has what yours need.
        # Remove alert.reload-on-return from the settings, unless the nodes may reload them.
        \(part("existing-alertmanagers", example: ["- http://am1.example:9093"]))
        """
    }

    private static let exampleOwner: [String] = [
        "- name: db", "  matchers: [team=db]", "  notify: [{file: secrets/db.url}]", "  warnings: [{file: secrets/db-chat.url}]",
    ]

    private static let exampleSettings: [String] = [
        "web.config.file: web.yml", "probe.config-file: modules.yml", "maintenance.file: windows.yml",
        "web.public-listen-address: 127.0.0.1:10312", "web.public-name: Example Inc.", "web.public-logo: logo.svg",
    ]

    /// Renders one key of setup.yml with its value and a commented example. The user only has to remove the `#` to enable the example.
    private func part(_ key: String, example: [String], isAlwaysThere: Bool = false) -> String {
        let value: YAMLValue = parts[key] ?? .nothing
        let heading: String = (value.isEmpty && !isAlwaysThere ? "#" : "") + key + ":"
        return ([heading] + (value.isEmpty ? [] : value.lines.map { "  " + $0 }) + example.map { "#  " + $0 }).joined(separator: "\n")
    }
}
