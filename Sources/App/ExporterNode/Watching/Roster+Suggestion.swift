import ClusterHealth
import Redaction

extension Roster {
    private static let maximumSuggestions = 5

    /// `; did you mean "X#MODULE"?` for a name that lacks its suffix or its scheme, or nothing.
    func suggestion(for name: String) -> String {
        func bare(_ text: String) -> Substring {
            let rest = text.dropFirst(["http://", "https://"].first { text.hasPrefix($0) }?.count ?? 0)
            return rest.dropLast(rest.hasSuffix("/") ? 1 : 0)
        }
        // Only names are compared, because a match with an address would confirm a guess at its token.
        let wanted = bare(Redaction.text(name))
        let prefixes = ["#", "/#", "@"].map { String(wanted) + $0 }
        let names = targets.map(\.name).filter { known in
            let rest = bare(known)
            return rest == wanted || prefixes.contains { rest.hasPrefix($0) }
        }
        guard !names.isEmpty else { return "" }
        let shown = names.sorted().prefix(Self.maximumSuggestions).map { "\"\($0)\"" }
        let more = names.count > shown.count ? ["\(names.count - shown.count) more"] : []
        return "; did you mean \((shown + more).joined(separator: " or "))?"
    }
}
