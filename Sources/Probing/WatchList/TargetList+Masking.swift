public import ClusterHealth

extension TargetList {
    /// The list with the secrets in its names and labels masked, because those are published. Nil if they have no secret.
    ///
    /// Addresses and checks stay as they are, because the probes need them.
    public func maskingSecrets() -> TargetList? {
        guard targets.contains(where: \.publishesASecret) else { return nil }
        let names: [String: String] = maskedNames()
        // Look a label's value up among the names first, so that `quorum_depends_on` still names the parent.
        func masked(_ text: String) -> String { names[text] ?? text.published }
        return TargetList(
            targets.map { written in
                var target: Target = written
                target.name = masked(written.name)
                target.labels = written.labels.map { $0.check == nil ? Target.Label(name: $0.name, value: masked($0.value)) : $0 }
                return target
            })
    }

    /// A unique masked name for each name with a secret. If checksums collide, all of those targets get a longer one. So a new target never
    /// takes over the name of an existing one.
    private func maskedNames() -> [String: String] {
        typealias Name = (written: String, masked: MaskedName)
        var open: [Name] = targets.compactMap { target in MaskedName(target.name).map { (target.name, $0) } }
        var taken: Set<String> = Set(targets.map(\.name))
        var names: [String: String] = [:]
        for bits in MaskedName.widths {
            let groups: [String: [Name]] = Dictionary(grouping: open) { $0.masked.text(bits: bits) }
            for (name, group) in groups where group.count == 1 && taken.insert(name).inserted { names[group[0].written] = name }
            open.removeAll { names[$0.written] != nil }
        }
        // The checksum is weak, so even all its bits can be equal.
        for (number, name) in open.enumerated() { names[name.written] = "\(name.masked.text(bits: 64))#\(number + 1)" }
        return names
    }
}

extension Target {
    /// Whether the target's name, or a label other than a check, has an unmasked secret.
    public var publishesASecret: Bool { MaskedName(name) != nil || labels.contains { MaskedName($0.value) != nil && $0.check == nil } }
}

extension String {
    /// A target's name or a label's value, with its secrets masked as `MaskedName` does it.
    public var published: String { MaskedName(self)?.text() ?? self }
}
