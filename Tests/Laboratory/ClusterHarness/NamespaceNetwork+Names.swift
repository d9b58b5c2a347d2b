extension NamespaceNetwork {
    /// The node's name in the hosts files that `giveNames` writes.
    public func hostName(_ name: String) -> String { "\(name).quorum.test" }

    /// Writes the hosts file of every namespace: the names of the given nodes, and no others. For all other names, the nodes ask a name
    /// server. Programs that are started later see the files, and running ones see each change.
    ///
    /// - Parameter isSilent: whether the name server never answers. Otherwise its machine refuses every question at once.
    public func giveNames(to known: [String], isSilent: Bool = true) async throws {
        let hosts = known.map { "\(clusterHost($0)) \(hostName($0))" } + ["127.0.0.1 localhost"]
        let silence = """
            table inet names { chain in { type filter hook input priority 0; policy accept; }; }
            flush chain inet names in
            \(isSilent ? "add rule inet names in udp dport 53 drop" : "")
            """
        // With these options, a lookup without a response outlasts `Duration.hangLimit`.
        let lines = names.map { name in
            let folder = "/etc/netns/\(prefix)\(name)"
            return """
                mkdir -p \(folder) || exit 1
                printf '\(hosts.joined(separator: "\\n"))\\n' > \(folder)/hosts
                printf 'nameserver 127.0.0.1\\noptions timeout:30 attempts:5\\n' > \(folder)/resolv.conf
                printf 'hosts: files dns\\n' > \(folder)/nsswitch.conf
                ip netns exec \(prefix)\(name) nft -f - <<'END' || exit 1
                \(silence)
                END
                """
        }
        try await run(lines.joined(separator: "\n"))
    }
}
