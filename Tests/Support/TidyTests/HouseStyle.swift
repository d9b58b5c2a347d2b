/// How the text reads, as rules over one file.
enum HouseStyle {
    /// Lines a file may have; a theme that needs more is two.
    static let maximumLines = 450

    static func filesAreShort(_ file: SourceFile) -> [Violation] {
        // SwiftPM reads the manifest from one file.
        guard !file.isGenerated, file.path != "Package.swift" else { return [] }
        let lines = file.text.split(separator: "\n", omittingEmptySubsequences: false).count - (file.text.hasSuffix("\n") ? 1 : 0)
        let advice: String = "Split the file by its jobs. Do not shorten a comment or join lines to make it fit."
        return lines > maximumLines ? [Violation(file, "\(lines) lines, at most \(maximumLines). \(advice)")] : []
    }

    /// A reader of `(a, b, c) = (x, y, z)` has to count to pair each name with its value. Two values change places with `swap`.
    static func oneAssignmentALine(_ file: SourceFile) -> [Violation] {
        guard file.isProgram, !file.isGenerated else { return [] }
        let start = #"(^ *|[{;] |\b(let|var|in|return) |^ *(case .*|default): )"#
        let tuples = #"\([^=\n]*,[^=\n]*\) = ((try|await|unsafe) )*\("#
        return file.violations(of: pattern(start + tuples), "write each assignment on a line of its own")
    }

    /// A failure is thrown or handled, never wished away.
    static func nothingIsForced(_ file: SourceFile) -> [Violation] {
        guard !file.isGenerated else { return [] }
        return file.violations(of: pattern(#"\btry!|\bas!"#), "forces what may fail")
    }

    /// What is not done is in an issue, not in the code.
    static func nothingIsLeftForLater(_ file: SourceFile) -> [Violation] {
        guard !file.path.hasPrefix("Tests/Support/TidyTests/") else { return [] }
        return file.textViolations(of: pattern(#"\b(TODO|FIXME|XXX|HACK)\b"#), "leaves something for later")
    }

    /// A promise that the compiler cannot check stands beside its proof.
    static func uncheckedPromisesAreProved(_ file: SourceFile) -> [Violation] {
        guard !file.isGenerated else { return [] }
        let lines = file.text.split(separator: "\n", omittingEmptySubsequences: false)
        let found = file.violations(
            of: pattern(#"@unchecked\s+Sendable|nonisolated\(unsafe\)"#), "promises without a comment that proves it")
        return found.filter { violation in
            let above = lines[max(0, violation.line - 4)..<violation.line]
            return !above.contains { $0.contains("//") }
        }
    }

    /// The project builds anywhere; a path of one machine is of no use on another.
    static func noPathOfOneMachine(_ file: SourceFile) -> [Violation] {
        guard !file.path.hasPrefix("Tests/Support/TidyTests/") else { return [] }
        return file.textViolations(of: pattern(#"(^|[\s"'`(=:])/(work|home|root|Users|opt/swift)/[A-Za-z.]"#), "a path of one machine")
    }
}
