public import Addresses
public import ClusterHealth

extension Target {
    /// A target for a module of the module file, named as its address.
    ///
    /// Only the module knows which addresses are valid, so the address stays as written, except that an international host is encoded.
    ///
    /// - Throws: for what cannot be replicated, such as a password.
    public init(address text: String, module: String, hostname: String = "") throws(AddressError) {
        try WrittenTarget.checkLength(text)
        guard !Target.hasUser(text) else { throw .userName }
        guard module.utf8.count <= 256, !module.hasPrefix(Target.builtInPrefix), hostname.utf8.count <= 256 else {
            throw AddressError(
                "has no usable module or hostname",
                allowed: "at most 256 bytes each, and no module that begins with \(Target.builtInPrefix)")
        }
        guard [text, module, hostname].allSatisfy({ $0.utf8.allSatisfy { $0 >= 0x20 && $0 != 0x7F } }) else {
            throw AddressError("has a control character in its address, module or hostname", allowed: "one line of text")
        }
        self.init(name: text, address: InternationalHost.encoded(inAddress: text))
        self.module = module
        self.hostname = hostname
    }

    /// Whether the address seems to have credentials: it has an `@`, and `WrittenTarget` refuses it. This also catches a password with an
    /// unescaped `/`, which is parsed as an invalid port.
    public static func hasUser(_ address: String) -> Bool {
        address.utf8.contains(UInt8(ascii: "@")) && WrittenTarget.error(in: Address.handshakeURL(ofWebSocket: address) ?? address) != nil
    }

    /// The name that distinguishes this target from other probes of the same address, such as `db1#icmp` or `example.com#MX`.
    public func name(qualifiedBy module: String) -> String { name + qualifier(module) }

    /// What the name of a listed DNS lookup ends with, unless the label `member` names it. Other entries of the address play no part in
    /// that name, so their order cannot hand one record's history to another. A URL keeps its name and its history when it gets a method.
    public var variantSuffix: String { isDNSLookup ? qualifier(module) : "" }

    private func qualifier(_ module: String) -> String {
        var words: [String] = !hasBuiltInModule || variant.isEmpty ? [module] : []
        if !hostname.isEmpty { words.append(hostname) }
        return (words + variant).map { "#" + $0 }.joined()
    }

    var hasBuiltInModule: Bool { module.isEmpty || module.hasPrefix(Target.builtInPrefix) }

    /// The name of the target's module as users write it, such as `tcp_connect`.
    public var probedModule: String {
        guard module.isEmpty else {
            return module.hasPrefix(Target.builtInPrefix) ? "\(module.dropFirst(Target.builtInPrefix.count))" : module
        }
        switch probe {
        case .tcp: return BuiltInModule.tcp.name
        case .http: return BuiltInModule.http.name
        case .icmp: return BuiltInModule.icmp.name
        }
    }
}

extension TargetList {
    /// The number of targets for each module, such as `12 icmp, 3 http_2xx`, the most frequent first.
    public var countsByModule: String {
        let counts = Dictionary(targets.map { ($0.probedModule, 1) }, uniquingKeysWith: +)
        return counts.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.map { "\($0.value) \($0.key)" }.joined(separator: ", ")
    }
}
