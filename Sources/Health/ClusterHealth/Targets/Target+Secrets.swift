public import Diagnostics

extension Target {
    /// The setting that keeps the path of a target's name unmasked. The label `member` implies it. It is stored, because a name that the
    /// user has chosen may equal the address.
    public static let unmaskedName: Label = Label(name: "quorum_unmasked_name", value: "true")

    /// How the target's name is masked.
    public var nameRule: Redaction.Rule {
        guard !labels.contains(Self.unmaskedName) else { return .prose }
        let host: Substring = name.prefix { !"/?:".contains($0) }
        // The address has an international host in another spelling.
        let isAddress: Bool = name.contains("://") || !host.allSatisfy(\.isASCII) || address.lowercased().contains(host.lowercased())
        return isAddress ? .address : .prose
    }

    /// The target's name as it must be published, or nil if the name has no secret.
    public var maskedName: MaskedName? {
        guard Redaction.address(name) != name else { return nil }
        // These words make a name unique. Only the target can tell them from a key in its URL's fragment.
        let suffixes: [String] = [module, hostname] + variant + [label("team") ?? "", label("severity") ?? ""]
        var rest: Substring = name[...]
        for suffix in suffixes.reversed() where !suffix.isEmpty && rest.hasSuffix("#" + suffix) { rest = rest.dropLast(suffix.count + 1) }
        return MaskedName(String(rest), followedBy: String(name[rest.endIndex...]), rule: nameRule)
    }

    /// How one of the target's labels is masked. A label that names a parent is masked like a name. So is one that repeats a secret of
    /// the target's own address, as `instance` does.
    ///
    /// - Parameter written: the address as the user has written it, if that is neither the name nor `address`.
    public func rule(for label: Label, written: String = "") -> Redaction.Rule {
        guard label.check == nil else { return .check }
        guard label.name != Dependencies.label, Redaction.address(label.value) != label.value else { return .address }
        let isRepeated: Bool = [address, written, nameRule == .address ? name : ""].contains { own in
            guard Redaction.address(own) != own else { return false }
            let rest: Substring = own[(own.firstRange(of: "://")?.upperBound ?? own.startIndex)...].prefix { $0 != "#" }
            guard label.value.contains(rest.prefix { !"/?:".contains($0) }) else { return false }
            return label.value.contains(rest) || Redaction.keys(in: own, rule: .address).contains { label.value.contains($0) }
        }
        return isRepeated ? (label.value == name ? nameRule : .address) : .label
    }

    /// The words in the target's address and checks that have the shape of a secret.
    public var keys: [String] {
        Redaction.keys(in: address, rule: .address) + checkLabels.flatMap { Redaction.keys(in: $0.value, rule: .check) }
    }

    /// Whether the labels by which Alertmanager routes are those of `other`, but for secrets that one of both has masked.
    func hasRoutingLabels(maskedFrom other: Target) -> Bool {
        routingLabels.elementsEqual(other.routingLabels) { own, others in
            guard own != others else { return true }
            let hasMask: Bool = own.value.contains(Redaction.mask) || others.value.contains(Redaction.mask)
            return own.name == others.name && hasMask && MaskedName.outline(of: own.value) == MaskedName.outline(of: others.value)
        }
    }
}

extension Target.Label {
    public var withMaskedCheck: Target.Label {
        check.map { Target.Label(name: name, value: $0.isSecret ? Redaction.mask : Redaction.check(value)) } ?? self
    }
}

extension TargetSet {
    /// Masks a person's own words, such as the reason of a maintenance. Their links keep their paths, unless the words have a target's key.
    public func masking(prose text: String) -> String {
        let keys: [String] = Redaction.keys(in: text, rule: .check)
        let hasOwnKey: Bool = !keys.isEmpty && targets.contains { $0.keys.contains(where: keys.contains) }
        return hasOwnKey ? Redaction.check(text) : Redaction.prose(text)
    }

    /// Like `masking(prose:)`. A reason that the schedule has masked stays so, because a window outlives the target whose key it quotes.
    public func masking(reasonOfWindow reason: String) -> String {
        let masked: String = Redaction.check(reason)
        return schedule.plans.contains { $0.reason == masked } ? masked : masking(prose: reason)
    }
}
