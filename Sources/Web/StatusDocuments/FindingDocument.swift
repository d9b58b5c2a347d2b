/// One thing to say about the cluster. The worst is the headline, and each other one is a row below it.
public struct FindingDocument: Codable, Equatable, Sendable {
    /// These four are as in `HeadlineDocument`.
    public var level: String
    public var title: String
    public var detail: String?
    public var runbook: String?

    /// Title and detail in one line.
    public var line: String { detail.map { "\(title) \($0)" } ?? title }

    fileprivate var rank: Int { ["ok", "notice", "unknown", "warning", "critical"].firstIndex(of: level) ?? 0 }
}

extension HeadlineDocument {
    init(_ finding: FindingDocument, concerns: [ConcernDocument]) {
        self.init(level: finding.level, title: finding.title, detail: finding.detail, concerns: concerns, runbook: finding.runbook)
    }

    var worst: FindingDocument { FindingDocument(level: level, title: title, detail: detail, runbook: runbook) }

    /// The worst becomes the title. Of two with the same level, the earlier one comes first.
    func adding(_ findings: [FindingDocument]) -> HeadlineDocument {
        let all: [FindingDocument] = ([worst] + (others ?? []) + findings).sorted { $0.rank > $1.rank }
        var headline: HeadlineDocument = HeadlineDocument(all[0], concerns: concerns)
        if all.count > 1 { headline.others = Array(all.dropFirst()) }
        return headline
    }

    func warning(_ title: String, cause: String, runbook: String) -> HeadlineDocument {
        adding([FindingDocument(level: "warning", title: title, detail: cause, runbook: runbook)])
    }

    /// Good news needs no rows.
    var joinedIfWell: HeadlineDocument {
        guard level == "ok", let others else { return self }
        let parts: [String] = [detail].compactMap { $0 } + others.map(\.line)
        return HeadlineDocument(level: level, title: title, detail: parts.joined(separator: " "), concerns: concerns)
    }
}
