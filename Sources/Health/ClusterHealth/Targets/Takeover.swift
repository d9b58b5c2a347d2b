import RaftCore

extension Target {
    /// What the name of a further target ends with, if its entry repeats another one for somebody else: `#TEAM#SEVERITY`, without a label
    /// that the target lacks.
    public var ownerSuffix: String { ["team", "severity"].compactMap(label).map { "#" + $0 }.joined() }
}

/// The first entry of an address has the plain name. So if an edit deletes that entry or moves it down, the entry of another team, module
/// or method takes the name over. Each entry must then keep its own maintenance and plans.
///
///     before                          after a swap
///     db1               team: lab     db1#lab
///     db1#shop          team: shop    db1
struct Takeover {
    /// The positions before the change: of the target with the plain name, and of the further target whose entry gets that name. The latter
    /// is nil if that entry is new.
    let plain: Int
    let further: Int?
    /// The name that the first entry has if it is still listed. Nil if it can have none.
    let displacedName: String?
    /// Whether the plain name keeps its row. With another probe, it is among the added targets.
    let keepsRow: Bool
}

extension TargetSet {
    func takeovers(in change: TargetSetChange) -> [Takeover] {
        guard !change.removed.isEmpty || !change.added.isEmpty else { return [] }
        let leaving: [Int] = change.removed.compactMap(position(of:)).sorted { targets[$0].name < targets[$1].name }
        let added: [Target] = change.added.sorted { $0.name < $1.name }
        return takeoversByOwners(in: change, leaving: leaving, added: added) + takeoversByProbes(leaving: leaving, added: added)
    }

    private func takeoversByOwners(in change: TargetSetChange, leaving: [Int], added: [Target]) -> [Takeover] {
        let labelled: [(id: TargetID, labels: [Target.Label])] =
            change.updated.map { ($0.id, $0.target.labels) } + change.relabelled.map { ($0.target, $0.labels) }
        return labelled.compactMap { id, labels in
            guard let plain = position(of: id) else { return nil }
            let former: Target = targets[plain]
            let name: String = former.name + Target(name: former.name, address: former.address, labels: labels).ownerSuffix
            let further: Int? = leaving.position(of: name, by: { targets[$0].name }).map { leaving[$0] }
            let displacedName: String? = former.ownerSuffix.isEmpty ? nil : former.name + former.ownerSuffix
            guard further != nil || displacedName.flatMap({ added.position(of: $0, by: \.name) }) != nil else { return nil }
            return Takeover(plain: plain, further: further, displacedName: displacedName, keepsRow: true)
        }
    }

    private func takeoversByProbes(leaving: [Int], added: [Target]) -> [Takeover] {
        let removed: [Target] = leaving.map { targets[$0] }
        return added.compactMap { new in
            guard let plain = removed.position(of: new.name, by: \.name) else { return nil }
            let further: Int? = removed.position(ofFurther: new).map { leaving[$0] }
            let displacedName: String? = added.position(ofFurther: removed[plain]).map { added[$0].name }
            guard further != nil || displacedName != nil else { return nil }
            return Takeover(plain: leaving[plain], further: further, displacedName: displacedName, keepsRow: false)
        }
    }
}

extension [Target] {
    /// The position of the target that has the probe and the owner of `plain`, and its name with a suffix. The targets are sorted by name.
    fileprivate func position(ofFurther plain: Target) -> Int? {
        let start: String = plain.name + "#"
        return self[firstPosition { $0.name < start }...].prefix { $0.name.hasPrefix(start) }
            .firstIndex { $0.keepsRow(as: plain) && $0.ownerSuffix == plain.ownerSuffix }
    }
}

extension MaintenanceSchedule {
    /// The schedule in which plans and exemptions follow the entries to their new names. A deleted probe's waiting plans are
    /// dropped, because they would cover the probe that has got its name.
    func following(_ takeovers: [Takeover], in targetSet: TargetSet) -> MaintenanceSchedule {
        let moves: [(key: UInt64, name: String?)] = takeovers.flatMap { takeover -> [(key: UInt64, name: String?)] in
            let plain: String = targetSet.targets[takeover.plain].name
            let down: (key: UInt64, name: String?) = (NameKey.of(plain), takeover.displacedName)
            return takeover.further.map { [down, (NameKey.of(targetSet.targets[$0].name), plain)] } ?? [down]
        }.sorted { $0.key < $1.key }
        func moved(_ key: UInt64) -> UInt64? {
            guard let index = moves.position(of: key, by: \.key) else { return key }
            return moves[index].name.map { NameKey.of($0) }
        }
        var next: MaintenanceSchedule = self
        for (position, plan) in plans.enumerated() where !moves.isEmpty {
            next.plans[position].chosen = NameKey.distinct(plan.chosen.compactMap(moved))
            guard case .target(let name) = plan.subject, let index = moves.position(of: NameKey.of(name), by: \.key) else { continue }
            next.plans[position].subject = .target(moves[index].name ?? name)
        }
        let deleted: [String] = takeovers.filter { !$0.keepsRow && $0.displacedName == nil }.map { targetSet.targets[$0.plain].name }
            .sorted()
        for (position, plan) in plans.enumerated().reversed() where plan.given == nil && !plan.isRecurring {
            if case .target(let name) = plan.subject, deleted.position(of: name) != nil { next.plans.remove(at: position) }
        }
        next.exemptions = exemptions.compactMap { exemption in moved(exemption.name).map { Exemption(name: $0, start: exemption.start) } }
        next.exemptions.sort { $0.name < $1.name }
        return next
    }
}
