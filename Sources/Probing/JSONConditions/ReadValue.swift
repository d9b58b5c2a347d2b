import Diagnostics

/// A value that a condition has read.
struct ReadValue {
    static let maximumShown: Int = 3
    /// The longest string value that is shown, in Unicode scalars.
    private static let maximumText: Int = 40
    private static let maximumPath: Int = 80
    /// The length of a long status word such as `UNAVAILABLE`. A string up to this length is shown even if its path resembles the name of a
    /// secret, as `keycloak` does.
    private static let longestState: Int = 11
    /// How many bytes at the start of a string are searched for credentials.
    private static let maskedBytes: Int = 4_096

    /// The value's path, as the condition writes it.
    var path: ArraySlice<UInt8>
    /// Nil if the body has no value at `path`.
    let value: Value?

    /// Returns a copy whose path begins with the loop's element, such as `body.items[2]`, instead of the loop variable.
    func replacing(_ variable: String, by element: ArraySlice<UInt8>) -> ReadValue {
        guard path.prefix(while: \.isInName).elementsEqual(variable.utf8) else { return self }
        return ReadValue(path: element + path.drop(while: \.isInName), value: value)
    }

    /// Describes the value for the user, such as `body.status is "DOWN"`.
    func words(in body: inout JSONBody, masking: (String) -> String) -> String {
        "\(Self.shortened(path.text, to: Self.maximumPath)) is \(shownValue(&body, masking))"
    }

    private func shownValue(_ body: inout JSONBody, _ masking: (String) -> String) -> String {
        let names: [String] = path.split { !$0.isInName && $0 != .minus }.filter { !$0.allSatisfy(\.isDigit) }.map(\.text)
        let last: String = names.last ?? ""
        let isSecret: Bool = Redaction.isSecret(name: last) || (last.hasSuffix("s") && Redaction.isSecret(name: String(last.dropLast())))
        switch value {
        case nil: return "missing"
        case .null: return "null"
        case .bool(let truth): return "\(truth)"
        case .number(let number): return isSecret ? "xxxxx" : masking(Int64(exactly: number).map { "\($0)" } ?? "\(number)")
        case .text(let text):
            let isHidden: Bool = isSecret ? !text.isEmpty : text.count > Self.longestState && Redaction.suggestsSecret(name: path.text)
            let masked: String = isHidden ? "xxxxx" : masking(Redaction.text(text.prefix(Self.maskedBytes).text))
            return Self.shortened(masked, to: Self.maximumText).debugDescription.replacing(#"\'"#, with: "'")
        case .list(let elements):
            guard case .success(let count) = Result(catching: { try body.count(of: elements) }) else { return "a list" }
            return count == 0 ? "an empty list" : "a list of \(count)"
        case .map: return "an object"
        }
    }

    private static func shortened(_ text: String, to limit: Int) -> String {
        text.unicodeScalars.count <= limit ? text : String(text.unicodeScalars.prefix(limit)) + "…"
    }
}
