import Certificates
import ExporterConfiguration

extension SetupPlan {
    func prometheusFiles(_ authorities: Authorities) throws(CertificateError) -> [SetupFile] {
        let files: [SetupFile] = [
            SetupFile("prometheus.yml", prometheusConfiguration, mode: 0o644), SetupFile("quorum.rules.yml", Bundled.rules, mode: 0o644),
            SetupFile("quorum-cluster.json", Bundled.clusterDashboard, mode: 0o644),
            SetupFile("quorum-targets.json", Bundled.targetsDashboard, mode: 0o644),
        ]
        guard runsAlertmanager else { return files }
        return files + SetupFile.pair("alertmanager-client", try authorities.client("prometheus"))
            + [SetupFile("alertmanager-authority.pem", authorities.alertmanager.issued.certificate, mode: 0o644)]
    }

    private var prometheusConfiguration: String {
        """
        # Optional: graphs, and alerts about the cluster's own health. Pages do not need Prometheus.
        # Use this file as it is, or add its three lists to your own. The files that it names go beside it.

        rule_files:
          - quorum.rules.yml

        scrape_configs:
          - job_name: quorum
            # The rules need 30s or less.
            scrape_interval: 15s
            static_configs:
              - targets: \(yamlList(machines.map { $0.address(.web) }))
                labels:
                  cluster: "\(cluster)"

        alerting:
          alertmanagers:
        \(prometheusAlertmanagers)
        """
    }

    private var prometheusAlertmanagers: String {
        guard runsAlertmanager else {
            return existingAlertmanagers.map { url in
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
                    - targets: \(yamlList(machines.map { $0.address(.alertmanager) }))
            """
    }
}
