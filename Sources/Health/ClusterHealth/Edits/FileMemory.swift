import RaftCore

/// Decides what a node's target files do to the active list, with `--watch.protect`. The unit is a whole target, by name.
///
/// 1. If the files' former content was the active list, an edit replaces that list. The exception is an edit that was made while the node
///    was stopped or cut off, if the active list has changed meanwhile.
/// 2. Otherwise the targets that the edit adds are added at once. What it removes, changes or renames is held.
/// 3. When the members' files come to agree (`FileAgreement`), each member applies what it holds, and adds its files' missing targets.
///    A member whose last edit is late (`FileContent.isLate`) leaves that to the others, which know whether the edit was rolled back.
///    A later agreement spares the targets that were restored meanwhile (`FileContent.overtaken`).
///
/// `watch apply` wins over a deployment that began before it: neither a late edit nor the agreement on those files adds a missing target.
///
/// So a target leaves only if an edit has removed it. The first content of a node's files is no edit, and neither is a template that takes
/// a file's place, nor another reading of unchanged files. Imported targets play no part.
///
///     let decision = memory.decide(about: reading, situation, view.targetSet)
///     // Store `memory`, and then send `decision.edit`. Call `decide` again whenever the reading or the situation changes.
public struct FileMemory: Codable, Equatable, Sendable {
    /// The content that the next edit is compared with. Nil if it is unknown.
    private var former: FileContent?
    /// The cluster's record of this node's files (`TargetSet.files`), as of the last decision.
    private var reported: ListDigest?
    /// The edits that the leader may still carry out, oldest first. The next change of `reported` shows which one it was.
    private var proposals: [Proposal] = []
    /// The `TargetSet.listVersion` that the node knew when its files were last edited, or were last seen without an edit.
    private var knownListVersion: UInt64?
    private var agreement: FileAgreement = FileAgreement()
    /// The list of the last reading. It is not stored, so it is nil after a start.
    private var lastReading: ListDigest?
    /// Whether the files have changed since the start. It is not stored either.
    private var hasSeenEdit: Bool = false

    public struct Decision: Equatable, Sendable {
        /// What to send to the leader, if anything.
        public let edit: ListEdit?
        /// What is still held once `edit` has taken effect. Nil if nothing is.
        public let held: ListDifference?
    }

    private struct Proposal: Codable, Equatable {
        let file: ListDigest
        /// The value of `former` once the edit has taken effect.
        var content: FileContent
    }

    private enum CodingKeys: String, CodingKey {
        case former, reported, proposals, knownListVersion, agreement
    }

    /// The list that shall be active, and what the node remembers and holds once it is.
    private struct Plan {
        let list: TargetList
        var content: FileContent
        var held: [TargetPair] = []
    }

    private static let maximumProposals: Int = 3

    public init() {}

    /// The list that the next edit is compared with. Nil if it is unknown.
    public var formerList: ListDigest? { former?.list }

    /// - Parameters:
    ///   - situation: made from the view that has `targetSet`.
    ///   - followsTemplate: whether version 2.0 held the files back as a template, or as an edit of one. It left no memory of that here.
    /// - Complexity: O(n log n) in the targets of both lists.
    public mutating func decide(
        about reading: FileReading, _ situation: FileSituation, _ targetSet: TargetSet, followsTemplate: Bool = false
    ) -> Decision {
        follow(report: situation.files[situation.node])
        former?.noteAdditions(in: targetSet)
        let isListByHand: Bool = targetSet.list?.isByHand == true
        agreement.follow(situation, isListByHand: isListByHand)
        // A node can be stopped before it sees its own edit take effect, and that is no change by somebody else.
        let isOwnList: Bool = targetSet.list?.source == situation.name && !isListByHand
        // A name that was waiting may have been added and removed again while this node was stopped.
        if lastReading == nil, knownListVersion != situation.listVersion, !isOwnList { former?.waiting = [] }
        let isEditedWhileRunning: Bool = lastReading != nil && lastReading != reading.list.digest
        if isEditedWhileRunning { hasSeenEdit = true }
        if isEditedWhileRunning || former == nil { knownListVersion = situation.listVersion }
        lastReading = reading.list.digest

        let active: TargetList = TargetList(targetSet.listedTargets)
        let present: FileContent = FileContent(
            reading.list, latest: reading.latest, templates: reading.templates, plainFiles: reading.plainFiles)
        let guessed: FileContent = former ?? guessFormer(of: present, reading, active: followsTemplate ? nil : active)
        let base: FileContent = base(of: present, reading, after: guessed, active: active)
        former = base
        if base.list == present.list { knownListVersion = situation.listVersion }

        let knowsActiveList: Bool = knownListVersion == situation.listVersion || isOwnList || reading.isUnedited(since: base.list)
        let replacesList: Bool = targetSet.list == nil || knowsActiveList && (base.list == active.digest || endsTrial(reading, of: active))
        var plan: Plan = Plan(list: reading.list, content: present)
        if !replacesList {
            // Running nodes read one deployment at about the same time, so another node's edit makes theirs no late one.
            let isLate: Bool = base.list == present.list ? base.isLate : !knowsActiveList && (isListByHand || !hasSeenEdit)
            plan = merge(reading, present, base, isLate: isLate, into: active, of: targetSet, maximumTargets: situation.maximumTargets)
        }

        let edit: ListEdit = ListEdit(
            file: TargetSetChange.File(node: situation.node, digest: present.list), name: situation.name,
            basis: targetSet.basis(for: situation.node), result: plan.list.digest, list: plan.list)
        let changesList: Bool = targetSet.list == nil || plan.list.digest != active.digest
        let needsReport: Bool = !isReported(present.list) && (base.list != present.list || present.list == active.digest)
        guard changesList || needsReport else {
            agreement.isDue = false
            former = plan.content
            former?.lastTarget = targetSet.lastID.rawValue
            return Decision(edit: nil, held: plan.held.isEmpty ? nil : ListDifference(plan.held))
        }
        guard plan.list.isWithinLimits else {
            return Decision(edit: nil, held: ListDifference(TargetPair.differing(active: active.targets, written: reading.list.targets)))
        }
        // The node may be stopped before it sees the edit take effect.
        plan.content.lastTarget = targetSet.lastID.rawValue &+ UInt32(targetSet.newRows(for: plan.list))
        proposals.removeAll { $0.file == present.list }
        proposals = proposals.suffix(Self.maximumProposals - 1) + [Proposal(file: present.list, content: plan.content)]
        return Decision(edit: edit, held: plan.held.isEmpty ? nil : ListDifference(plan.held))
    }

    /// Learns which proposal has taken effect. If the record has changed in another way, as after a restore, the memory is about another
    /// history, and is dropped.
    private mutating func follow(report: ListDigest?) {
        guard report?.checksum != reported?.checksum || report.map(isReported) == false else { return }
        reported = report
        former = proposals.last { isReported($0.file) }?.content
        proposals = []
        if former == nil { agreement = FileAgreement() }
    }

    private func isReported(_ list: ListDigest) -> Bool { reported?.differs(from: list) == false }

    /// Whether the files replace their single active target, even if they have been a template in between. That happens to a user who
    /// deletes the line of the guides' test target, which is a URL with the discard port. Any other target takes an empty list.
    private func endsTrial(_ reading: FileReading, of active: TargetList) -> Bool {
        guard active.targets.count == 1, isReported(active.digest), reading.templates.isEmpty else { return false }
        return reading.list.targets.isEmpty || active.targets[0].address.hasSuffix(":9/")
    }

    /// The former content of a node without a memory. The cluster has only its digest, so its targets are known only if it is `active`.
    private func guessFormer(of present: FileContent, _ reading: FileReading, active: TargetList?) -> FileContent {
        if isReported(present.list) { return present }
        if let active, isReported(active.digest) { return FileContent(active, templates: []) }
        var first: FileContent = present
        first.isFirst = reported.map(reading.isUnedited) != true
        return first
    }

    /// The content to compare `present` with. It is `former`, brought up to date with each change of the files that is no edit.
    private mutating func base(of present: FileContent, _ reading: FileReading, after former: FileContent, active: TargetList)
        -> FileContent
    {
        if present.list == active.digest { return present }
        var base: FileContent = present
        if present.list == former.list {
            base.continueEdits(of: former)
        } else if former.hasLostFile(in: reading) {
            // Whatever else has changed together with the template can only add targets.
            let old: [Target] = reading.list.targets.filter {
                former.has(NameKey.of($0.name)) || reading.examples.position(of: $0.name) != nil
            }
            base = FileContent(TargetList(old), templates: present.templates)
            base.isFirst = true
            for position in proposals.indices { proposals[position].content = base }
        } else if former.list != active.digest, reading.isUnedited(since: former.list) {
            base.continueEdits(of: former)
        } else if !isReported(present.list) {
            return former
        }
        return base
    }

    /// Applies the second and the third rule.
    private func merge(
        _ reading: FileReading, _ present: FileContent, _ base: FileContent, isLate: Bool, into active: TargetList,
        of targetSet: TargetSet, maximumTargets: Int
    ) -> Plan {
        let pairs: [TargetPair] = TargetPair.differing(active: active.targets, written: reading.list.targets)
        let isOverruled: Bool = agreement.hasOverruled(present.list)
        var content: FileContent = present
        content.isLate = isLate
        if agreement.isDue, !isLate, base.list == present.list, isReported(present.list) {
            func isMissing(_ pair: TargetPair) -> Bool { pair.active == nil && reading.examples.position(of: pair.name) == nil }
            let due: [TargetPair] = pairs.filter { base.holds($0) && !base.isOvertaken($0) || !isOverruled && isMissing($0) }
            return Plan(list: active.applying(due), content: content)
        }
        func isNewlyEdited(_ pair: TargetPair) -> Bool { base.list != present.list && base.isEdited(pair) }
        let edited: [TargetPair] = pairs.filter { base.holds($0) || isNewlyEdited($0) }
        content.overtaken = edited.filter { base.isOvertaken($0) && (isLate || !isNewlyEdited($0)) }.map(\.key).sorted()
        let added: [TargetPair] = isLate && isOverruled ? [] : edited.filter { $0.active == nil && (!base.has($0.key) || base.awaits($0)) }
        // These are the new names of removed targets. They wait for the removal, or the targets would page twice.
        let renamed: [String] = targetSet.newNames(among: edited.filter { $0.written == nil } + pairs.filter { $0.active == nil })
        var new: [TargetPair] = added.filter { renamed.position(of: $0.name) == nil }
        var list: TargetList = active.applying(new)
        // Without room, the additions wait for the removals too. The files are still reported, so that they can come to agree.
        if !list.isWithinLimits || targetSet.count(with: list) > maximumTargets {
            new = []
            list = active
        }
        func isHeld(_ pair: TargetPair) -> Bool { new.position(of: pair.name, by: \.name) == nil }
        content.hold(edited.filter(isHeld))
        content.waiting = added.filter(isHeld).map(\.key).sorted()
        content.isFirst = base.isFirst
        let held: [TargetPair] = pairs.filter { base.isFirst ? isHeld($0) : content.holds($0) || renamed.position(of: $0.name) != nil }
        return Plan(list: list, content: content, held: held)
    }
}

extension TargetSet {
    /// The added names that continue a removed target, sorted.
    fileprivate func newNames(among pairs: [TargetPair]) -> [String] {
        let added: [Target] = pairs.compactMap(\.written)
        let predecessors: [Int?] = Lineage.pair(
            pairs.compactMap(\.active).map(Lineage.Entry.init(listed:)), added.map(Lineage.Entry.init(listed:)))
        return zip(added, predecessors).filter { $0.1 != nil }.map(\.0.name)
    }

    /// How many IDs the leader hands out when `list` becomes active.
    fileprivate func newRows(for list: TargetList) -> Int {
        zip(list.targets, predecessors(of: list)).count { target, former in former.map { targets[$0].keepsRow(as: target) } != true }
    }

    /// How many targets there are, including the imported ones, once `list` is active.
    fileprivate func count(with list: TargetList) -> Int {
        list.targets.count + zip(rows, targets).count { $0.0.isImported && !list.contains($0.1.name) }
    }
}

extension TargetList {
    /// This list with the written side of each pair. The pairs are sorted by name.
    fileprivate func applying(_ pairs: [TargetPair]) -> TargetList {
        guard !pairs.isEmpty else { return self }
        return TargetList(targets.filter { pairs.position(of: $0.name, by: \.name) == nil } + pairs.compactMap(\.written))
    }
}
