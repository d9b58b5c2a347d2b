import Addresses
import DocumentFiles

/// Sends the pages about some targets to their owners, instead of the receiver `pager`.
struct OwnerRoute: Equatable, Sendable {
    /// Of the receiver in Alertmanager.
    let name: String
    /// In Alertmanager's syntax, with quoted values. A target must match all of them.
    let matchers: [String]
    let receivers: [Receiver]

    /// - Parameter matchers: such as `team=db`, `team="db"` or `team=~"db|web"`.
    init(name: String, matchers: [String], receivers: [Receiver]) throws(SetupError) {
        guard (1...63).contains(name.utf8.count), name.utf8.allSatisfy({ $0.isLetter || $0.isDigit || "._-".utf8.contains($0) }) else {
            throw SetupError("\(name.quoted) cannot name an owner; allowed: 1 to 63 of the characters A-Z a-z 0-9 . _ -")
        }
        guard !matchers.isEmpty else { throw SetupError("the owner \(name.quoted) has no matcher, and would get all pages about targets") }
        self.name = name
        self.matchers = try matchers.map { text throws(SetupError) in try OwnerRoute.matcher(text) }
        self.receivers = receivers
    }

    /// The item of a list `routes`, without indentation.
    func line(receiverPrefix: String) -> String {
        "- {matchers: [\(matchers.map(yamlText).joined(separator: ", "))], receiver: \(yamlText(receiverPrefix + name))}"
    }

    private static func matcher(_ text: String) throws(SetupError) -> String {
        let pattern = /\ *([A-Za-z_][A-Za-z0-9_]*)\ *(=~|!~|!=|=)\ *(?:("(?:[^"\\]|\\.)*")|([^",\ =~](?:[^",]*[^",\ ])?))\ */
        guard text.utf8.count <= 4_096, !text.unicodeScalars.contains(where: { $0.properties.generalCategory == .control }),
            let match = text.wholeMatch(of: pattern.matchingSemantics(.unicodeScalar))
        else {
            throw SetupError(#"\#(text.quoted) is not a matcher; allowed: one label with =, !=, =~ or !~ and a value, such as team="db""#)
        }
        let value: String = match.3.map(String.init) ?? "\"" + (match.4 ?? "").replacing("\\", with: "\\\\") + "\""
        return "\(match.1)\(match.2)\(value)"
    }
}
