import StatusDocuments

extension HeadlineDocument {
    /// As `Headline` makes it.
    init(_ status: StatusDocument, _ view: ViewDocument, isStarting: Bool = false, findings: [FindingDocument] = []) {
        self = Headline(status, view, isStarting: isStarting).document(adding: findings)
    }
}
