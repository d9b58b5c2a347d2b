import Addresses
import DocumentFiles

/// Sends the pages about some targets to their owners instead of the receiver `pager`, and on request their warnings too.
struct OwnerRoute: Equatable, Sendable {
    /// Of the receiver in Alertmanager.
    let name: String
    let receivers: [Receiver]
    /// Nil leaves the warnings with the receiver `tickets`. Without any here, `QuorumServerWaiting` goes where the pages go.
    let warnings: [Receiver]?
    /// A target must match all of them.
    private let matchers: [OwnerMatcher]
    private let written: [OwnerMatcher]

    /// - Parameter fixedLabels: those of all alerts, each as `NAME=VALUE`.
    init(name: String, matchers: [String], receivers: [Receiver], warnings: [Receiver]? = nil, fixedLabels: [String] = [])
        throws(SetupError)
    {
        guard (1...63).contains(name.utf8.count), name.utf8.allSatisfy({ $0.isLetter || $0.isDigit || "._-".utf8.contains($0) }) else {
            throw SetupError("\(name.quoted) cannot name an owner; allowed: 1 to 63 of the characters A-Z a-z 0-9 . _ -")
        }
        guard !matchers.isEmpty else { throw SetupError("the owner \(name.quoted) has no matcher, and would get all pages about targets") }
        (self.name, self.receivers, self.warnings) = (name, receivers, warnings)
        written = try matchers.map { text throws(SetupError) in try OwnerMatcher(text) }
        self.matchers = written.map { $0.exported(beside: fixedLabels) }
    }

    var warningsReceiver: String { warnings == nil ? "tickets" : name + "-warnings" }

    /// The item of a list `routes`, without indentation.
    func line(receiver: String, alsoMatching further: [String] = []) -> String {
        "- {matchers: [\((further + matchers.map(\.text)).map(yamlText).joined(separator: ", "))], receiver: \(yamlText(receiver))}"
    }

    /// What `init` says about matchers that work, but not quite as they are written.
    var notes: [String] {
        let renamed: [String] = zip(written, matchers).filter { $0 != $1 }.map {
            "The owner \(name) matches \($1.text), because alerts have a target's label \($0.name) under that name."
        }
        return renamed
            + matchers.filter { warnings != nil && ["address", "reason"].contains($0.name) }.map {
                "Warning: the matcher \($0.text) of the owner \(name) does not select warnings, because they lack this label."
            }
    }

    /// Why this owner will not get the pages that were meant.
    func ineffective(after earlier: ArraySlice<OwnerRoute>) -> [String] {
        var lines: [String] = matchers.compactMap { matcher in
            matcher.doubt(among: matchers).map { "the matcher \(matcher.text) of the owner \(name) will not match as meant: \($0)." }
        }
        if let first = earlier.first(where: { $0.name != name && $0.matchers.allSatisfy(matchers.contains) }) {
            lines.append("the owner \(name) gets nothing, because \(first.name) comes first and matches all of its targets.")
        }
        return lines
    }
}
