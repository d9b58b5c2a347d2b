/// The outlets only format a `ViewReading`, as rules over one file's text.
enum Outlets {
    private static let modules: Set = [
        "MetricCatalog", "ScrapeRendering", "ViewDocuments", "Findings", "Alerting", "EventRecord", "ProbeEndpoint", "PublicPage",
    ]
    /// The beginnings of the paths of the outlets in `ExporterNode`.
    private static let routes: [String] = ["Alerts/", "Events/", "History/WebRoutes", "ProbeRoute/", "Public/", "Routes/", "Silences/"]

    /// The files that decide, store or encode a row's mark of missing data, the rule that reads it, and the reading's copy for events.
    private static let markOwners: [String] = [
        "TargetRow.swift", "TargetSet.swift", "TargetSetCoding.swift", "TargetVerdictPlanner.swift", "TargetVerdictRule.swift",
        "TargetSet+MissingData.swift", "TargetStatus.swift",
    ]

    /// An outlet that joins the arrays by position repeats what `TargetStatus` derives. It may still search or compare the list as a whole.
    static func noOutletIndexesTheView(_ file: SourceFile) -> [Violation] {
        guard isOutlet(file) else { return [] }
        let rows = #"[tT]argetSet\.rows\b|\bTargetRow\b"#
        let targets = #"[tT]argetSet\.targets(\[|\.indices|\.enumerated)|\blet \w+(: \[Target\])? = [\w.]*[tT]argetSet\.targets$"#
        let overview = #"\boverview\.(states|warnings)\b|\bTargetSetOverview\("#
        return file.violations(of: pattern([rows, targets, overview].joined(separator: "|")), "ask the ViewReading for a TargetStatus")
    }

    static func noOutletMasksAnAddress(_ file: SourceFile) -> [Violation] {
        guard isOutlet(file) else { return [] }
        return file.violations(of: pattern(#"\bRedaction\.\w+\([^)]*\baddress\b"#), "show the address of the PublishedTarget")
    }

    static func theRuleForMissingDataIsSpelledOnce(_ file: SourceFile) -> [Violation] {
        guard file.isProgram, !markOwners.contains(where: { file.path.hasSuffix("/" + $0) }) else { return [] }
        return file.violations(of: pattern(#"\bhasNoData\b"#), "ask TargetStatus.isUp, or TargetSet+MissingData.swift")
    }

    private static func isOutlet(_ file: SourceFile) -> Bool {
        file.isProgram && (modules.contains(file.target ?? "") || routes.contains { file.path.hasPrefix("Sources/App/ExporterNode/" + $0) })
    }
}
