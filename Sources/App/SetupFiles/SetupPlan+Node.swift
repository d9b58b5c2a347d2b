import Certificates

extension SetupPlan {
    static let nodeDirectory: String = "/etc/quorum-exporter"

    func nodeFiles(_ machine: Machine, _ authorities: Authorities) throws(CertificateError) -> [SetupFile] {
        var files: [SetupFile] = [
            SetupFile("config.yml", nodeConfiguration(machine)), SetupFile("authority.pem", authorities.cluster.issued.certificate),
        ]
        files += SetupFile.pair("member", try authorities.member(machine))
        if hasTargets(machine) { files.append(SetupFile("targets.yml", SetupPlan.targets)) }
        if runsAlertmanager {
            files += SetupFile.pair("alertmanager-client", try authorities.client(machine.name))
            files.append(SetupFile("alertmanager-authority.pem", authorities.alertmanager.issued.certificate))
            files.append(SetupFile("alertmanager-client.yml", SetupPlan.client))
        }
        let pings: String = "# Permits ping sockets, for the ICMP probes of quorum-exporter.\nnet.ipv4.ping_group_range = 0 2147483647"
        return files.map { $0.moved(into: "etc/quorum-exporter") } + [SetupFile("etc/sysctl.d/60-quorum-exporter.conf", pings)]
    }

    /// The cluster passes the list on. Copies on the other machines would go stale, and an edit of one would replace the whole list.
    private func hasTargets(_ machine: Machine) -> Bool { machine == machines.first }

    private func nodeConfiguration(_ machine: Machine) -> String {
        let directory: String = SetupPlan.nodeDirectory
        let client: String = "alertmanager-config-file: \(directory)/alertmanager-client.yml"
        let watch: String =
            hasTargets(machine)
            ? "watch:\n  file: \(directory)/targets.yml"
            : "# The target list is on \(machines[0].host). While that is down, `quorum-exporter watch apply FILE` changes it from here."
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

            \(watch)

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
        # The targets to probe, in the format of Prometheus's file_sd_configs. A change reaches the whole cluster, without a restart.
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
