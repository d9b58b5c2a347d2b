import Certificates

extension SetupPlan {
    /// For Debian's package prometheus-alertmanager.
    func alertmanagerFiles(
        _ machine: Machine, _ authorities: Authorities, _ routes: AlertmanagerRoutes
    ) throws(CertificateError) -> [SetupFile] {
        var tls: [SetupFile] = [
            SetupFile("authority.pem", authorities.alertmanager.issued.certificate), SetupFile("api.yml", SetupPlan.server("api")),
        ]
        tls += SetupFile.pair("api", try authorities.api(machine))
        if machines.count > 1 {
            tls += SetupFile.pair("gossip", try authorities.gossip(machine))
            tls.append(SetupFile("gossip.yml", SetupPlan.server("gossip") + "\n" + SetupPlan.gossipClient))
        }
        let amtool: String = """
            alertmanager.url: \(SetupPlan.localAlertmanager)
            http.config.file: \(SetupPlan.nodeDirectory)/alertmanager-client.yml
            """
        return tls.map { $0.moved(into: "etc/prometheus/alertmanager-tls") } + [
            SetupFile("etc/prometheus/alertmanager.yml", routes.whole), SetupFile("etc/prometheus/alertmanager.tmpl", Bundled.template),
            SetupFile("etc/prometheus/amtool.yml", amtool), SetupFile("etc/default/prometheus-alertmanager", flags(machine)),
        ]
    }

    private func flags(_ machine: Machine) -> String {
        let tls: String = "/etc/prometheus/alertmanager-tls"
        var flags: [String] = ["--web.config.file=\(tls)/api.yml", "--web.external-url=https://\(machine.address(.alertmanager))"]
        if machines.count == 1 {
            flags.append("--cluster.listen-address=")
        } else {
            flags += ["--cluster.listen-address=0.0.0.0:\(Port.gossip.rawValue)", "--cluster.tls-config=\(tls)/gossip.yml"]
            flags += AlertmanagerRoutes.peerFlags
            flags += machines.filter { $0 != machine }.map { "--cluster.peer=" + $0.address(.gossip) }
        }
        return """
            # Alertmanager's flags, written by `quorum-exporter init`. With peers, the installer adds this machine's IP address.
            ARGS="\(flags.joined(separator: " \\\n  "))"
            """
    }

    private static func server(_ name: String) -> String {
        """
        tls_server_config:
          cert_file: \(name).pem
          key_file: \(name).key
          client_auth_type: RequireAndVerifyClientCert
          client_ca_file: authority.pem
        """
    }

    private static let gossipClient: String = """
        tls_client_config:
          cert_file: gossip.pem
          key_file: gossip.key
          ca_file: authority.pem
          # Peers dial each other by IP address, so all their certificates have this name.
          server_name: \(Authorities.gossipName)
        """
}
