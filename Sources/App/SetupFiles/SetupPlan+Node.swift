import Certificates

extension SetupPlan {
    static let nodeDirectory: String = "/etc/quorum-exporter"

    func nodeFiles(_ machine: Machine, _ authorities: Authorities) throws(CertificateError) -> [SetupFile] {
        var files: [SetupFile] = [
            SetupFile("config.yml", nodeConfiguration(machine)), SetupFile("targets.yml", SetupPlan.targets),
            SetupFile("authority.pem", authorities.cluster.issued.certificate),
        ]
        files += SetupFile.pair("member", try authorities.member(machine))
        if runsAlertmanager {
            files += SetupFile.pair("alertmanager-client", try authorities.client(machine.name))
            files.append(SetupFile("alertmanager-authority.pem", authorities.alertmanager.issued.certificate))
            files.append(SetupFile("alertmanager-client.yml", SetupPlan.client))
        }
        let pings: String = "# Permits ping sockets, for the ICMP probes of quorum-exporter.\nnet.ipv4.ping_group_range = 0 2147483647"
        return files.map { $0.moved(into: "etc/quorum-exporter") } + [SetupFile("etc/sysctl.d/60-quorum-exporter.conf", pings)]
    }

    private func nodeConfiguration(_ machine: Machine) -> String {
        let directory: String = SetupPlan.nodeDirectory
        let client: String = "alertmanager-config-file: \(directory)/alertmanager-client.yml"
        let join: String = """

              # After a new disk, the machine joins the others again.
              join: \(yamlList(machines.map { $0.address(.cluster) }))
            """
        return """
            # Written by `quorum-exporter init`. All options: man quorum-exporter
            # After a change: quorum-exporter check-config && systemctl restart quorum-exporter

            storage:
              path: /var/lib/quorum-exporter

            cluster:
              name: "\(cluster)"
              member: "\(machine.name)"
              listen-address: ":\(Port.cluster.rawValue)"
              initial-members: \(yamlList(machines.map { "\($0.name)=\($0.address(.cluster))" }))\(machines.count > 1 ? join : "")
              tls-certificate: \(directory)/member.pem
              tls-key: \(directory)/member.key
              tls-authority: \(directory)/authority.pem

            watch:
              file: \(directory)/targets.yml

            alert:
              alertmanager: \(yamlList(alertmanagerURLs))
              \(runsAlertmanager ? client : "# For TLS or a password, in Prometheus's HTTP client format:\n  # " + client)
              # The same as in Prometheus's scrape job.
              label: \(yamlList(["job=quorum", "cluster=" + cluster]))
              warnings: true
            """
    }

    /// Only comments, so that nothing is probed unasked.
    private static let targets: String = """
        # The targets to probe, in the format of Prometheus's file_sd_configs. A change on any machine reaches the whole cluster, without
        # a restart, and replaces the whole list. So always edit it on the same machine, or copy it to all.
        #
        # - targets: ["https://www.example.com/"]
        #   labels: {module: http_2xx}
        # - targets: ["db1.example:5432", "db2.example:5432"]
        #   labels: {module: tcp_connect, team: db}
        # - targets: ["router.example"]
        #   labels: {module: icmp}
        """

    private static let client: String = """
        # How the node and amtool authenticate to Alertmanager. The paths are absolute, because amtool 0.25 misplaces relative ones.
        tls_config:
          ca_file: \(nodeDirectory)/alertmanager-authority.pem
          cert_file: \(nodeDirectory)/alertmanager-client.pem
          key_file: \(nodeDirectory)/alertmanager-client.key
        """
}
