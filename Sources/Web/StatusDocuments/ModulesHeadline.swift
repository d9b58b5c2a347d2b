extension HeadlineDocument {
    /// Adds that the node's module file is refused, or that other voters have other modules.
    func withModules(of status: StatusDocument) -> HeadlineDocument {
        let node = status.node.member
        let headline = refusing("The module file of \(node)", status.moduleFileErrors ?? [], runbook: "QuorumModuleFileRefused")
        guard let others = status.modulesDifferFrom else { return headline }
        return headline.warning(
            "The probe modules of \(node) differ from those of \(Words.list(others)).",
            cause: "All nodes need the same --probe.config-file.", runbook: "QuorumModulesDiffer")
    }

    /// The same for the file of maintenance windows.
    func withWindows(of status: StatusDocument) -> HeadlineDocument {
        let node: String = status.node.member
        let headline: HeadlineDocument = refusing(
            "The maintenance file of \(node)", status.maintenanceFileErrors ?? [], runbook: "QuorumMaintenanceFileRefused")
        guard let others = status.maintenanceDiffersFrom else { return headline }
        return headline.warning(
            "The maintenance windows of \(node) differ from those of \(Words.list(others)).",
            cause: "All nodes need the same --maintenance.file.", runbook: "QuorumMaintenanceFilesDiffer")
    }
}
