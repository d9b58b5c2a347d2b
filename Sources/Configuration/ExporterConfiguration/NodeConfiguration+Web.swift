import Addresses

extension NodeConfiguration.Web {
    /// Reads and validates the `web.*` options.
    ///
    /// - Parameter cluster: the cluster's settings, or nil if they have errors.
    static func read(
        _ reader: inout SettingsReader, files: ConfigurationFiles, cluster: NodeConfiguration.Cluster?, hostName: String
    ) -> NodeConfiguration.Web? {
        let addresses = reader.values(of: OptionTable.webListenAddress)
        let file = readFile(&reader, files)
        let external = reader.value(of: OptionTable.webExternalURL)
        let path = reader.value(of: OptionTable.webTelemetryPath)
        let maximum = reader.value(of: OptionTable.webMaxRequests)
        let allowsReload = reader.value(of: OptionTable.webEnableLifecycle)
        let allowsProbe = reader.value(of: OptionTable.webEnableProbe)
        let publicAddress: Located<HostAndPort>? = reader.value(of: OptionTable.webPublicListenAddress)
        let publicLook: NodeConfiguration.PublicLook = NodeConfiguration.PublicLook.read(&reader, files: files)
        guard let addresses, let first = addresses.first, let path, let maximum, let allowsReload, let allowsProbe else { return nil }
        if allowsProbe.value, path.value == "/probe" {
            reader.note(path.place, path.value, "is taken by --web.enable-probe", allowed: "another path")
        }
        checkPorts(web: addresses, page: publicAddress, cluster: cluster.flatMap { $0.listensForMembers ? $0.boundAddress : nil }, &reader)
        let advertised: HostAndPort? = cluster?.advertiseAddress
        let advertisesHostName: Bool = cluster.map { $0.isAddressGuessed && $0.listenAddress.isWildcard } ?? false
        let fallsBack: Bool = external == nil && first.value.isWildcard && (advertisesHostName || advertised?.isLoopback == true)
        return NodeConfiguration.Web(
            listenAddresses: addresses.map(\.value), file: file,
            externalURL: external?.value
                ?? derivedURL(file?.tls == nil ? "http" : "https", first.value, advertised: advertised, hostName: hostName),
            isExternalURLDerived: external == nil, prefersStoredHost: fallsBack && file?.tls == nil,
            telemetryPath: path.value, maximumRequests: maximum.value,
            allowsReload: allowsReload.value, allowsProbe: allowsProbe.value, publicAddress: publicAddress?.value, publicLook: publicLook)
    }

    private static func readFile(_ reader: inout SettingsReader, _ files: ConfigurationFiles) -> WebFile? {
        guard let path = reader.value(of: OptionTable.webConfigFile) else { return nil }
        do throws(ConfigurationErrors) {
            return try WebFile.load(path.value, files: files)
        } catch {
            for remark in error.remarks { reader.note(remark) }
            return nil
        }
    }

    /// Reports each address whose port the node already listens on.
    private static func checkPorts(
        web: [Located<HostAndPort>], page: Located<HostAndPort>?, cluster: HostAndPort?, _ reader: inout SettingsReader
    ) {
        for (index, address) in (web + [page].compactMap(\.self)).enumerated() {
            if let earlier = web.prefix(index).first(where: { $0.value.overlaps(address.value) }) {
                let isRepeated: Bool = index < web.count && earlier.value == address.value
                let found: String = isRepeated ? "is listed twice" : "has the port of the web address \(earlier.value)"
                reader.note(address.place, address.value, found, allowed: isRepeated ? "different addresses" : "another port")
            } else if let cluster, cluster.overlaps(address.value) {
                reader.note(address.place, address.value, "has the port of the cluster address \(cluster)", allowed: "another port")
            }
        }
    }

    /// Derives the node's external URL. Its host is the listen host. If that is a wildcard, the host is the advertised one, or else the
    /// machine's host name.
    private static func derivedURL(_ scheme: String, _ listen: HostAndPort, advertised: HostAndPort?, hostName: String) -> String {
        var host = listen.host
        if listen.isWildcard {
            let isKnownOutside = advertised.map { !$0.isLoopback && !$0.isWildcard } ?? false
            host = isKnownOutside ? advertised?.host ?? hostName : hostName
        }
        return "\(scheme)://\(HostAndPort(host: host, port: listen.port))"
    }
}
