extension SetupGenerator {
    static let tlsDirectory: String = "/etc/prometheus/alertmanager-tls"

    /// The files of a machine's Alertmanager, at the paths of Debian's package prometheus-alertmanager.
    mutating func alertmanagerFiles(_ machine: Machine) throws -> [SetupFile] {
        let tls: String = machine.name + SetupGenerator.tlsDirectory
        let hosts: [String] = machine.host == "localhost" ? [machine.host] : [machine.host, "localhost"]
        var files: [SetupFile] = [
            try certificateAuthorities.trusted(.alertmanager, as: "\(tls)/authority.pem"), SetupFile("\(tls)/api.yml", SetupGenerator.api),
        ]
        // Other exporters can read this key, because on Debian they share the user `prometheus` with Alertmanager. So the certificate must
        // not be valid for client authentication.
        files += try certificateAuthorities.pair("\(tls)/api", by: .alertmanager, for: .server, name: machine.name, hosts: hosts)
        if plan.machines.count > 1 {
            files += try certificateAuthorities.pair(
                "\(tls)/gossip", by: .gossip, for: .both, name: machine.name, hosts: [CertificateAuthorities.gossipName])
            files.append(try certificateAuthorities.trusted(.gossip, as: "\(tls)/gossip-authority.pem"))
            files.append(SetupFile("\(tls)/gossip.yml", SetupGenerator.gossip(ca: "gossip-authority.pem")))
        }
        let routes: String = try SeparateReceivers.applied(to: try plan.routeChanges.applied(to: plan.routes.whole, path: plan.path))
        let own: [SetupFile] = [
            SetupFile("alertmanager.yml", routes), SetupFile("alertmanager.tmpl", Bundled.template),
            SetupFile("amtool.yml", SetupGenerator.amtool),
        ]
        files += (own + (try attachments(of: routes, beside: own))).map { $0.moved(into: "\(machine.name)/etc/prometheus") }
        return files + [
            SetupFile("\(machine.name)/etc/default/prometheus-alertmanager", defaults(machine)),
            SetupFile("\(machine.name)/etc/systemd/system/prometheus-alertmanager.service.d/quorum-exporter.conf", SetupGenerator.dropIn),
        ]
    }

    /// The user's files that Alertmanager's configuration names: templates, and files such as a receiver's `ca_file`.
    private mutating func attachments(of routes: String, beside own: [SetupFile]) throws(SetupError) -> [SetupFile] {
        var attachments: Attachments = Attachments(
            in: directory, to: "/etc/prometheus", generated: own.map(\.path), machines: plan.machines)
        let whole: YAMLValue = try YAMLValue.read(Array(routes.utf8), path: "the generated routes")
        let secret: [YAMLValue] = Attachments.paths(in: whole, besides: SecretSearch.publicFileKeys)
        for path in (Attachments.paths(in: whole) + (whole["templates"]?.items ?? [])).compactMap(\.text) where !path.isEmpty {
            if path.contains("*") {
                absent.insert(path)
            } else {
                _ = try attachments.add(path, at: plan.path, isCredential: secret.contains(.text(path)))
            }
        }
        note(attachments)
        return attachments.files
    }

    /// The Alertmanager flags that depend on the list of machines.
    static func flags(_ machine: Machine, among machines: [Machine]) -> [String] {
        let web: [String] = ["--web.config.file=\(tlsDirectory)/api.yml", "--web.external-url=https://\(machine.address(.alertmanager))"]
        guard machines.count > 1 else { return web + ["--cluster.listen-address="] }
        // With `0.0.0.0`, a Go program listens on IPv6 too.
        return web + ["--cluster.listen-address=0.0.0.0:\(Port.gossip.rawValue)", "--cluster.tls-config=\(tlsDirectory)/gossip.yml"]
            + machines.filter { $0 != machine }.map { "--cluster.peer=" + $0.address(.gossip) }
    }

    private func defaults(_ machine: Machine) -> String {
        let generated: [String] =
            SetupGenerator.flags(machine, among: plan.machines) + (plan.machines.count > 1 ? AlertmanagerRoutes.peerFlags : []) + [
                AlertmanagerRoutes.savingFlag
            ]
        // The user's flags replace generated ones, because Alertmanager refuses a repeated flag, except for `--cluster.peer`.
        let replaced: [Substring] = plan.alertmanagerFlags.map { $0.prefix { $0 != "=" } }.filter { $0 != "--cluster.peer" }
        let flags: [String] = generated.filter { !replaced.contains($0.prefix { $0 != "=" }) } + plan.alertmanagerFlags
        return """
            # Alertmanager's flags, written by `quorum-exporter init`. With peers, the installer adds this machine's IP address.
            ARGS="\(flags.joined(separator: " \\\n  "))"
            """
    }

    static let amtool: String = """
        alertmanager.url: \(SetupPlan.localAlertmanager)
        http.config.file: \(SetupPlan.nodeDirectory)/alertmanager-client.yml
        """

    static let api: String = server("api", ca: "authority.pem")

    static func gossip(ca: String) -> String {
        """
        \(server("gossip", ca: ca))
        tls_client_config:
          cert_file: gossip.pem
          key_file: gossip.key
          ca_file: \(ca)
          # Peers dial each other by IP address, so all their certificates have this name.
          server_name: \(CertificateAuthorities.gossipName)
        """
    }

    private static func server(_ name: String, ca: String) -> String {
        """
        tls_server_config:
          cert_file: \(name).pem
          key_file: \(name).key
          client_auth_type: RequireAndVerifyClientCert
          client_ca_file: \(ca)
        """
    }

    private static let dropIn: String = """
        # Written by `quorum-exporter init`. A reload ends an Alertmanager that is still joining its peers, which systemd takes for a clean exit.
        [Service]
        Restart=always
        RestartSec=5s
        """
}
