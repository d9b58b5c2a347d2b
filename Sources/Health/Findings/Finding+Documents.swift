import Diagnostics
public import StatusDocuments

extension StatusDocument {
    /// Adds the findings to the status, and builds its headline. The command `status` and the status page show the findings through that
    /// headline.
    public mutating func conclude(_ tracker: FindingTracker, view: ViewDocument, isStarting: Bool) {
        let shown: [Finding] = view.isStale == true ? tracker.shownWithoutView : tracker.shown
        findings = shown.isEmpty ? nil : shown.map(\.document)
        if view.isStale == true {
            node.page?.outdate()
            for position in members.indices { members[position].page?.outdate() }
        }
        let behind: [String] = shown.filter { $0.kind == .memberBehind }.map(\.subject)
        let states: Headline = Headline(
            self, view, isStarting: isStarting, reportedBehind: behind, suggestsPromotions: !shown.contains { $0.kind == .twoVoters })
        let told: [HeadlineTopic?] = states.topics
        headline = states.document(adding: shown.filter { !told.contains($0.topic) }.headlineRows)
    }
}

extension Finding {
    /// The topic under which the headline may already report the same problem. Nil if the headline cannot derive this kind of problem from
    /// the members' states and connections.
    fileprivate var topic: HeadlineTopic? {
        switch kind {
        case .memberUnknown: .unknown(subject)
        case .memberFlapping: .flapping(subject)
        case .proberImpaired: .impaired(subject)
        case .memberDegraded: .degraded(subject)
        case .memberBehind: .behind(subject)
        case .linkBroken: .brokenLink(names)
        case .noTolerance: .noTolerance
        default: nil
        }
    }

    fileprivate var document: FindingDocument {
        var document: FindingDocument = FindingDocument(
            level: row.level == .notice ? "notice" : "warning", title: row.title, detail: detail.isEmpty ? nil : detail,
            runbook: kind.runbook)
        document.kind = kind.rawValue
        document.count = count
        document.subject = subject.isEmpty ? nil : subject
        document.position = position.isEmpty ? nil : position
        return document
    }
}

extension [Finding] {
    /// The findings as rows of the headline. Members with the same problem share a row. If this node is one of them and knows the cause, it
    /// gets a separate row.
    fileprivate var headlineRows: [FindingDocument] {
        func isAlike(_ one: Finding, _ other: Finding) -> Bool {
            let hasOwnCause: Bool = [one, other].contains { $0.isOwn && !$0.lines.isEmpty && $0.kind != .certificateExpiring }
            return one.kind == other.kind && !one.member.isEmpty && !hasOwnCause
                && (one.position, one.names) == (other.position, other.names)
        }
        var groups: [[Finding]] = []
        for next in FindingKind.allCases.flatMap({ kind in filter { $0.kind == kind } }) {
            if let known = groups.firstIndex(where: { isAlike($0[0], next) }) {
                groups[known].append(next)
            } else {
                groups.insert([next], at: (next.isOwn ? groups.firstIndex { $0[0].kind == next.kind } : nil) ?? groups.count)
            }
        }
        return groups.map { group in
            var joined: Finding = group[0]
            joined.subject = Words.list(group.map(\.subject))
            for remark in group.flatMap(\.remarks) where !joined.remarks.contains(remark) { joined.remarks.append(remark) }
            return joined.document
        }
    }
}
