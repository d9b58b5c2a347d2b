public import ClusterHealth
import Diagnostics

extension TargetList {
    /// The list with the secrets in its names and labels masked, because those are published. Nil if they have no secret.
    ///
    /// Addresses and checks stay as they are, because the probes need them.
    public func maskingSecrets() -> TargetList? { masking(name: \.maskedName) { $0.rule(for: $1) } }

    /// The names of the targets that publish a secret in their name or in a label, sorted.
    public var namesPublishingASecret: [String] {
        targets.filter { target in
            target.maskedName != nil
                || target.labels.contains { label in
                    guard label.check == nil, Redaction.address(label.value) != label.value, !contains(label.value) else { return false }
                    return MaskedName(label.value, rule: target.rule(for: label)) != nil
                }
        }.map(\.name)
    }

    /// The lists that versions 2.0 and 1.5 have made of the entries that give this unmasked list.
    var formerLists: [TargetList] {
        let hasSetting: Bool = targets.contains { $0.labels.contains(Target.unmaskedName) }
        let plain: TargetList = hasSetting ? TargetList(targets.map(\.withoutUnmaskedName)) : self
        let masked: TargetList? = plain.masking(name: { MaskedName($0.name, rule: .former) }, rule: { _, _ in .former })
        return [masked, plain].compactMap(\.self)
    }

    private func masking(name: (Target) -> MaskedName?, rule: (Target, Target.Label) -> Redaction.Rule) -> TargetList? {
        let names: [String: String] = maskedNames(name)
        var masked: [Target] = targets
        var hasSecret: Bool = !names.isEmpty
        for position in targets.indices {
            let labels: [Target.Label] = targets[position].labels
            if !names.isEmpty, let name = names[targets[position].name] { masked[position].name = name }
            for index in labels.indices where Redaction.address(labels[index].value) != labels[index].value && labels[index].check == nil {
                let target: Target = targets[position]
                let label: Target.Label = labels[index]
                // Look a label's value up among the names first, so that `quorum_depends_on` still names the parent.
                let isUnmaskedName: Bool = names[label.value] == nil && contains(label.value)
                guard !isUnmaskedName, let value = names[label.value] ?? MaskedName(label.value, rule: rule(target, label))?.text() else {
                    continue
                }
                masked[position].labels[index].value = value
                hasSecret = true
            }
        }
        return hasSecret ? TargetList(masked) : nil
    }

    /// A unique masked name for each name with a secret. If checksums collide, all of those targets get a longer one. So a new target never
    /// takes over the name of an existing one.
    private func maskedNames(_ mask: (Target) -> MaskedName?) -> [String: String] {
        typealias Name = (written: String, masked: MaskedName)
        var open: [Name] = targets.compactMap { target in mask(target).map { (target.name, $0) } }
        guard !open.isEmpty else { return [:] }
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
    var withoutUnmaskedName: Target {
        var plain: Target = self
        plain.labels.removeAll { $0 == Self.unmaskedName }
        return plain
    }
}

extension String {
    /// A target's name or a label's value, with its secrets masked as `MaskedName` does it for an address.
    public var published: String { MaskedName(self)?.text() ?? self }
}
