import ExporterConfiguration

extension SetupGenerator {
    /// The file with Prometheus's password for scrapes, in a set-up without `web-password`. The user has to write it, because
    /// `--web.config.file` has only the hash.
    static let passwordFile: String = "quorum.password"

    mutating func prometheusFiles() throws -> [SetupFile] {
        var files: [SetupFile] = [
            SetupFile("prometheus.yml", prometheusConfiguration, mode: 0o644),
            SetupFile("quorum.rules.yml", Bundled.rules, mode: 0o644),
            SetupFile("quorum-cluster.json", Bundled.clusterDashboard, mode: 0o644),
            SetupFile("quorum-targets.json", Bundled.targetsDashboard, mode: 0o644),
        ].map { $0.moved(into: "prometheus") }
        if let password = plan.webPassword { files.append(SetupFile("prometheus/" + WebPassword.prometheusFile, password.text)) }
        if servesMemberCertificate { files.append(try certificateAuthorities.trusted(.cluster, as: "prometheus/quorum-authority.pem")) }
        guard plan.runsAlertmanager else { return files }
        files += try certificateAuthorities.pair("prometheus/alertmanager-client", by: .alertmanager, for: .client, name: "prometheus")
        return files + [try certificateAuthorities.trusted(.alertmanager, as: "prometheus/alertmanager-authority.pem")]
    }

    /// The user that Prometheus scrapes as in a set-up without `web-password`: `prometheus` if `--web.config.file` has that user, or else
    /// the file's first user.
    var scrapingUser: String? {
        guard plan.webPassword == nil else { return nil }
        let users: [String] = webFile?["basic_auth_users"]?.entries.map(\.key) ?? []
        return users.first { $0 == "prometheus" } ?? users.first
    }

    private var webFile: YAMLValue? { plan.machines.lazy.compactMap { webFiles[$0.name] }.first }

    private var servesMemberCertificate: Bool {
        webFile?["tls_server_config"]?["cert_file"]?.text?.split(separator: "/").last == "member.pem"
    }

    var prometheusConfiguration: String {
        var access: [String] = plan.allSettings(plan.machines[0]).texts("web.telemetry-path").map { "metrics_path: " + yamlText($0) }
        if webFile?.hasTLS == true { access.append("scheme: https") }
        if servesMemberCertificate { access.append("tls_config: {ca_file: quorum-authority.pem}") }
        if let user = plan.webPassword == nil ? scrapingUser : WebPassword.user {
            let file: String = plan.webPassword == nil ? Self.passwordFile : WebPassword.prometheusFile
            access.append("basic_auth: {username: \(yamlText(user)), password_file: \(file)}")
        }
        return """
            # Optional: graphs, and alerts about the cluster's own health. Pages do not need Prometheus.
            # Use this file as it is, or add its three lists to your own. The files that it names go beside it.

            rule_files:
              - quorum.rules.yml

            scrape_configs:
              - job_name: quorum
                # The rules need 60s or less.
                scrape_interval: 15s\(access.map { "\n    " + $0 }.joined())
                static_configs:
                  - targets: \(yamlList(plan.machines.map(scrapeAddress)))
                    labels:
                      cluster: "\(plan.cluster)"

            alerting:
              alertmanagers:
            \(prometheusAlertmanagers)
            """
    }

    private func scrapeAddress(_ machine: Machine) -> String {
        machine.address(port: plan.allSettings(machine).port("web.listen-address") ?? Port.web.rawValue)
    }

    private var prometheusAlertmanagers: String {
        guard plan.runsAlertmanager else {
            return plan.existingAlertmanagers.map { url in
                """
                    - scheme: \(url.scheme)
                      path_prefix: "\(url.path)/"
                      static_configs:
                        - targets: \(yamlList([url.authority]))
                """
            }.joined(separator: "\n")
        }
        return """
                - scheme: https
                  tls_config:
                    ca_file: alertmanager-authority.pem
                    cert_file: alertmanager-client.pem
                    key_file: alertmanager-client.key
                  static_configs:
                    - targets: \(yamlList(plan.machines.map { $0.address(.alertmanager) }))
            """
    }
}
