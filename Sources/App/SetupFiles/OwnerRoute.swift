import Addresses
import DocumentFiles

/// The Alertmanager route of an owner, such as a team. It sends the pages about matching targets to the owner instead of the receiver
/// `pager`, and optionally their warnings too.
struct OwnerRoute: Equatable, Sendable {
    /// The name of the owner's receiver in Alertmanager.
    let name: String
    let receivers: [Receiver]
    /// The receivers of the owner's warnings. Nil leaves the warnings with the receiver `tickets`. If this is nil or empty,
    /// `QuorumServerWaiting` goes where the owner's pages go.
    let warnings: [Receiver]?
    /// The matchers with the label names that alerts have. A target must match all of them.
    private let matchers: [OwnerMatcher]
    private let written: [OwnerMatcher]

    /// Validates the owner's name, and parses its matchers.
    ///
    /// - Parameter fixedLabels: the labels that all alerts have, each as `NAME=VALUE`.
    init(name: String, matchers: [String], receivers: [Receiver], warnings: [Receiver]? = nil, fixedLabels: [String] = [])
        throws(SetupError)
    {
        guard (1...63).contains(name.utf8.count), name.utf8.allSatisfy({ $0.isLetter || $0.isDigit || "._-".utf8.contains($0) }) else {
            throw SetupError("\(name.quoted) cannot name an owner; allowed: 1 to 63 of the characters A-Z a-z 0-9 . _ -")
        }
        guard !matchers.isEmpty else { throw SetupError("the owner \(name.quoted) has no matcher, and would get all pages about targets") }
        self.name = name
        self.receivers = receivers
        self.warnings = warnings
        written = try matchers.map { text throws(SetupError) in try OwnerMatcher(text) }
        self.matchers = written.map { $0.exported(beside: fixedLabels) }
    }

    var warningsReceiver: String { warnings == nil ? "tickets" : name + "-warnings" }

    /// The owner's route as an item of a `routes` list, without indentation.
    func line(receiver: String, alsoMatching further: [String] = []) -> String {
        Self.line(further + matchers.map(\.text), receiver: receiver)
    }

    /// The routes for the owner's pages, and for `QuorumServerWaiting`, the warning that is sent in place of a page.
    ///
    /// - Parameters:
    ///   - waiting: the matcher of that warning.
    ///   - named: gives a receiver's name in the configuration.
    func pageLines(waiting: String, named: (String) -> String) -> [String] {
        let pages: String = line(receiver: named(name))
        let ofTargets: [OwnerMatcher] = matchers.filter { !$0.fitsEveryPage }
        let receiver: String = warnings?.isEmpty == false ? warningsReceiver : name
        guard receiver != name || ofTargets != matchers else { return [pages] }
        return [Self.line([waiting] + ofTargets.map(\.text), receiver: named(receiver)), pages]
    }

    /// Notes for the user about matchers whose label was renamed, or that do not select warnings.
    var notes: [String] {
        let renamed: [String] = zip(written, matchers).filter { $0 != $1 }.map {
            "The owner \(name) matches \($1.text), because alerts have a target's label \($0.name) under that name."
        }
        return renamed
            + matchers.filter(\.missesWarnings).map {
                "Warning: the matcher \($0.text) of the owner \(name) does not select warnings, such as QuorumServerWaiting, because they "
                    + ($0.name == "severity" ? "have a severity of their own." : "lack this label.")
            }
    }

    /// The reasons why this owner will not get the pages meant for it.
    func ineffective(after earlier: ArraySlice<OwnerRoute>) -> [String] {
        var lines: [String] = matchers.compactMap { matcher in
            matcher.doubt(among: matchers).map { "the matcher \(matcher.text) of the owner \(name) will not match as meant: \($0)." }
        }
        if let first = earlier.first(where: { $0.name != name && $0.matchers.allSatisfy(matchers.contains) }) {
            lines.append("the owner \(name) gets nothing, because \(first.name) comes first and matches all of its targets.")
        }
        return lines
    }

    private static func line(_ matchers: [String], receiver: String) -> String {
        "- {matchers: [\(matchers.map(yamlText).joined(separator: ", "))], receiver: \(yamlText(receiver))}"
    }
}
