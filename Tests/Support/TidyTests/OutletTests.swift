import Testing

struct OutletTests {
    private let outlet = "Sources/Web/ViewDocuments/A.swift"

    @Test func noOutletIndexesTheView() throws {
        let rule = Outlets.noOutletIndexesTheView
        try expectClean(rule)
        for text in [
            "view.targetSet.rows[a].isUp", "targetSet.targets[a].name", "for a in targetSet.targets.indices {",
            "let a: [Target] = view.targetSet.targets\nb()", "reading.overview.states[a]", "TargetSetOverview(a, at: b)",
        ] {
            expectFound(rule, outlet, text)
            expectFound(rule, "Sources/App/ExporterNode/Routes/A.swift", text)
            expectQuiet(rule, "Sources/Health/ClusterHealth/A.swift", text)
        }
        expectQuiet(rule, outlet, "reading[a].isUp\nview.rows[member]\nif kept != targetSet.targets { b() }")
    }

    @Test func noOutletMasksAnAddress() throws {
        try expectClean(Outlets.noOutletMasksAnAddress)
        expectFound(Outlets.noOutletMasksAnAddress, outlet, "Redaction.text(target.address)")
        expectQuiet(Outlets.noOutletMasksAnAddress, outlet, "Redaction.text(reason) + status.published.address")
    }

    @Test func theRuleForMissingDataIsSpelledOnce() throws {
        let rule = Outlets.theRuleForMissingDataIsSpelledOnce
        try expectClean(rule)
        expectFound(rule, "Sources/Health/ClusterHealth/Probers/A.swift", "isBlind || row.hasNoData ? nil : row.isUp")
        expectQuiet(rule, "Sources/Health/ClusterHealth/Targets/TargetSet+MissingData.swift", "!isBlind && !row.hasNoData")
    }
}
