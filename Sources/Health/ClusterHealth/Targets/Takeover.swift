import RaftCore

extension Target {
    /// What the name of a further target ends with, if its entry repeats another one for somebody else: `#TEAM#SEVERITY`, without a label
    /// that the target lacks.
    public var ownerSuffix: String { ["team", "severity"].compactMap(label).map { "#" + $0 }.joined() }
}

/// The first entry of an address has the plain name. So if an edit deletes that entry or moves it down, another team's entry takes the name
/// over. Each team must then keep its own maintenance and plans.
///
///     before                          after a swap
///     db1               team: lab     db1#lab
///     db1#shop          team: shop    db1
struct Takeover {
    /// The positions before the change: of the target with the plain name, and of the further target whose entry gets that name.
    let plain: Int
    let further: Int
    /// The name that the former owner's entry has if it is still listed. Nil if that entry has neither label.
    let displacedName: String?
}

extension TargetSet {
    func takeovers(in change: TargetSetChange) -> [Takeover] {
        let labelled: [(id: TargetID, labels: [Target.Label])] =
            change.updated.map { ($0.id, $0.target.labels) } + change.relabelled.map { ($0.target, $0.labels) }
        guard !labelled.isEmpty, !change.removed.isEmpty else { return [] }
        let leaving: [Int] = change.removed.compactMap(position(of:)).sorted { targets[$0].name < targets[$1].name }
        return labelled.compactMap { id, labels in
            guard let plain = position(of: id) else { return nil }
            let former: Target = targets[plain]
            let name: String = former.name + Target(name: former.name, address: former.address, labels: labels).ownerSuffix
            guard let index = leaving.position(of: name, by: { targets[$0].name }) else { return nil }
            return Takeover(
                plain: plain, further: leaving[index], displacedName: former.ownerSuffix.isEmpty ? nil : former.name + former.ownerSuffix)
        }
    }
}

extension MaintenanceSchedule {
    /// The schedule in which plans and exemptions follow the teams' entries to their new names.
    func following(_ takeovers: [Takeover], in targetSet: TargetSet) -> MaintenanceSchedule {
        let moves: [(key: UInt64, name: String?)] = takeovers.flatMap { takeover -> [(key: UInt64, name: String?)] in
            let plain: String = targetSet.targets[takeover.plain].name
            return [(NameKey.of(plain), takeover.displacedName), (NameKey.of(targetSet.targets[takeover.further].name), plain)]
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
        next.exemptions = exemptions.compactMap { exemption in moved(exemption.name).map { Exemption(name: $0, start: exemption.start) } }
        next.exemptions.sort { $0.name < $1.name }
        return next
    }
}
