public import Addresses

extension NodeConfiguration.Cluster {
    /// The maximum number of voters that can bootstrap a cluster.
    static let maximumInitialMembers = 7

    /// The address that the cluster port is bound to. Without a host, that port listens only on IPv4.
    public var boundAddress: HostAndPort { listenAddress.host.isEmpty ? listenAddress.replacingHost(with: "0.0.0.0") : listenAddress }

    static func read(
        _ reader: inout SettingsReader, files: ConfigurationFiles, hostName: String
    ) -> NodeConfiguration.Cluster? {
        let name = reader.value(of: OptionTable.clusterName)
        let member = reader.value(of: OptionTable.clusterMember, orElse: hostName)
        let listen = reader.value(of: OptionTable.clusterListenAddress)
        let advertised = reader.value(of: OptionTable.clusterAdvertiseAddress)
        let listed = reader.values(of: OptionTable.clusterInitialMembers)
        let join = reader.values(of: OptionTable.clusterJoin)
        let tls = readTLS(&reader, files)
        let allowsPlaintext = reader.value(of: OptionTable.clusterAllowPlaintext)
        if let listed { checkList(listed, member, isJoiningPossible: join != nil, &reader) }
        guard let name, let member, let listen, let allowsPlaintext else { return nil }
        checkPlaintext(listen, isEncrypted: tls.isGiven, isAllowed: allowsPlaintext.value, &reader)
        let own = listed?.first { $0.value.name == member.value }
        if let own { checkReachable(own, listen, &reader) }
        let address = advertised?.value ?? own?.value.address ?? derived(listen.value, hostName)
        // Drop this node's own address, so that all machines can share one `--cluster.join` list.
        let others = join?.filter { $0.value != address && $0.value != own?.value.address }
        if let join, let others { checkJoin(join, others, listen, address, isListed: own != nil, &reader) }
        let bootstrapMembers: [NodeConfiguration.InitialMember] =
            if own != nil {
                listed?.map(\.value) ?? []
            } else if join != nil {
                []
            } else {
                [NodeConfiguration.InitialMember(name: member.value, address: address)]
            }
        return NodeConfiguration.Cluster(
            name: name.value, member: member.value, listenAddress: listen.value, advertiseAddress: address,
            isAddressGuessed: advertised == nil && own == nil,
            listensForMembers: reader.isGiven(OptionTable.clusterListenAddress) || listed != nil || join != nil,
            initialMembers: bootstrapMembers, joinAddresses: others?.map(\.value) ?? [], tls: tls.files,
            allowsPlaintext: allowsPlaintext.value)
    }

    private static func derived(_ listen: HostAndPort, _ hostName: String) -> HostAndPort {
        listen.isWildcard ? HostAndPort(host: hostName.lowercased(), port: listen.port) : listen
    }

    private static func checkList(
        _ listed: [Located<NodeConfiguration.InitialMember>], _ member: Located<String>?, isJoiningPossible: Bool,
        _ reader: inout SettingsReader
    ) {
        for (index, entry) in listed.enumerated() {
            let earlier = listed[..<index].map(\.value)
            let text = "\(entry.value.name)=\(entry.value.address)"
            if earlier.contains(where: { $0.name == entry.value.name }) {
                reader.note(entry.place, text, "repeats a name", allowed: "a name once")
            }
            if earlier.contains(where: { $0.address == entry.value.address }) {
                reader.note(entry.place, text, "repeats an address", allowed: "an address once")
            }
        }
        guard let first = listed.first else { return }
        let names = listed.map(\.value.name)
        if names.count > maximumInitialMembers {
            reader.note(first.place, "\(names.count) members", "are too many", allowed: "1 to \(maximumInitialMembers)")
        }
        guard let member, !names.contains(member.value) else { return }
        // The member's name may be a fully qualified host name while the list has the short one. Report that mismatch, because the node
        // would otherwise wait for a cluster that no member bootstraps.
        if let short = member.value.lowercased().split(separator: ".").first.map(String.init), names.contains(short) {
            reader.note(
                member.place, member.value, "is not among the initial members, but \(short) is",
                allowed: "\(OptionTable.clusterMember.description.flag)=\(short), or another list")
            return
        }
        guard !isJoiningPossible else { return }
        reader.note(
            first.place, names.joined(separator: ", "), "do not include this member",
            allowed: "a list with \(OptionTable.clusterMember.description.key), which is \(ErrorText.quoted(member.value)), or also "
                + "\(OptionTable.clusterJoin.description.flag) to add this node to their cluster")
    }

    /// The maximum number of addresses in `--cluster.join`.
    static let maximumJoinAddresses = 16

    /// Reports errors in `--cluster.join`, and an address of this node that those members could not dial.
    ///
    /// - Parameters:
    ///   - others: `join` without this node's own address.
    ///   - isListed: whether this node may bootstrap the cluster itself.
    private static func checkJoin(
        _ join: [Located<HostAndPort>], _ others: [Located<HostAndPort>], _ listen: Located<HostAndPort>, _ own: HostAndPort,
        isListed: Bool, _ reader: inout SettingsReader
    ) {
        guard let first = join.first else { return }
        if join.count > maximumJoinAddresses {
            reader.note(first.place, "\(join.count) addresses", "are too many", allowed: "1 to \(maximumJoinAddresses)")
        }
        for (index, entry) in join.enumerated() where join[..<index].contains(where: { $0.value == entry.value }) {
            reader.note(entry.place, entry.value, "is listed twice", allowed: "an address once")
        }
        if others.isEmpty, !isListed {
            reader.note(first.place, first.value, "is this node itself", allowed: "members of the cluster to join")
        }
        if own.isLoopback, let outside = others.first(where: { !$0.value.isLoopback }) {
            reader.note(
                listen.place, own, "is not where the members at \(outside.value) could dial this node",
                allowed: "an address that they reach, in --cluster.listen-address or --cluster.advertise-address")
        }
    }

    private static func checkPlaintext(
        _ listen: Located<HostAndPort>, isEncrypted: Bool, isAllowed: Bool, _ reader: inout SettingsReader
    ) {
        guard !listen.value.isLoopback, !isEncrypted, !isAllowed else { return }
        reader.note(
            listen.place, listen.value, "would be open to others without TLS",
            allowed: "a loopback address, TLS by --cluster.tls-certificate, --cluster.tls-key and --cluster.tls-authority, or "
                + OptionTable.clusterAllowPlaintext.description.flag)
    }

    /// Reports an error if this member listens on the default loopback address but has another address among the initial members. The
    /// bootstrap would otherwise wait forever.
    private static func checkReachable(
        _ own: Located<NodeConfiguration.InitialMember>, _ listen: Located<HostAndPort>, _ reader: inout SettingsReader
    ) {
        guard !reader.isGiven(OptionTable.clusterListenAddress), own.value.address != listen.value else { return }
        reader.note(
            listen.place, listen.value, "is not where the initial members dial this one, \(own.value.address)",
            allowed: "the address to listen on, such as :\(own.value.address.port)")
    }

    /// Reads the TLS options. `files` is set only if all three are given, and `isGiven` is true if any of them is.
    private static func readTLS(
        _ reader: inout SettingsReader, _ files: ConfigurationFiles
    ) -> (files: NodeConfiguration.TLSFiles?, isGiven: Bool) {
        let options = [OptionTable.clusterTLSCertificate, OptionTable.clusterTLSKey, OptionTable.clusterTLSCA]
        let missing = options.filter { !reader.isGiven($0) }.map(\.description.flag)
        guard missing.count < options.count else { return (nil, false) }
        var paths: [String] = []
        for option in options {
            guard let path = reader.value(of: option) else { continue }
            paths.append(path.value)
            checkReadable(path, files, &reader)
            if !missing.isEmpty, paths.count == 1 {
                reader.note(
                    path.place, path.value, "is not enough for TLS", allowed: "all three, also \(missing.joined(separator: " and "))")
            }
        }
        guard paths.count == options.count else { return (nil, true) }
        return (NodeConfiguration.TLSFiles(certificatePath: paths[0], keyPath: paths[1], caPath: paths[2]), true)
    }

    private static func checkReadable(_ path: Located<String>, _ files: ConfigurationFiles, _ reader: inout SettingsReader) {
        do {
            guard try files.read(path.value).isEmpty else { return }
            reader.note(path.place, path.value, "is empty", allowed: "a PEM file")
        } catch {
            reader.note(path.place, path.value, error.text, allowed: "a readable PEM file")
        }
    }
}
