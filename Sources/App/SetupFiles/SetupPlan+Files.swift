import Certificates

extension SetupPlan {
    /// All files, with new keys. Below a machine's `etc/`, they have the paths that they get on the machine.
    ///
    /// - Parameter now: seconds since 1970.
    public func files(now: Int64) throws -> [SetupFile] {
        let authorities: Authorities = try Authorities(cluster: cluster, now: now)
        var files: [SetupFile] = SetupFile.pair("ca/cluster/authority", authorities.cluster.issued)
        for machine in machines {
            var own: [SetupFile] = try nodeFiles(machine, authorities)
            if runsAlertmanager { own += try alertmanagerFiles(machine, authorities, routes) }
            files += (own + [installer(machine)]).map { $0.moved(into: machine.name) }
        }
        if runsAlertmanager {
            files += SetupFile.pair("ca/alertmanager/authority", authorities.alertmanager.issued)
        } else {
            files.append(SetupFile("alertmanager/routes.yml", routes.toMerge))
            files.append(SetupFile("alertmanager/" + AlertmanagerRoutes.mergedTemplateName, Bundled.template, mode: 0o644))
        }
        return files + (try prometheusFiles(authorities)).map { $0.moved(into: "prometheus") }
    }

    private func installer(_ machine: Machine) -> SetupFile {
        let peer: String = machines.first { $0 != machine }?.host ?? ""
        let script: String = Bundled.installer.replacing("@HOST@", with: machine.host).replacing("@PEER@", with: peer)
        return SetupFile("install", script.replacing("@PORTS@", with: ports).replacing("@TARGETS@", with: targetsStep), mode: 0o700)
    }
}
