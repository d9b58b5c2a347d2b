import Foundation
public import Testing

/// The outside programs that tests run.
public enum Programs {
    /// Nil when the program is not on the `PATH`.
    ///
    /// - Parameter program: a name, or an absolute path.
    public static func path(of program: String) -> String? {
        let directories = (ProcessInfo.processInfo.environment["PATH"] ?? "").split(separator: ":")
        let candidates = program.hasPrefix("/") ? [program] : directories.map { "\($0)/\(program)" }
        return candidates.first { FileManager.default.isExecutableFile(atPath: $0) }
    }

    /// As `path(of:)`, but throws when the program is missing.
    public static func require(_ program: String) throws -> String {
        guard let found = path(of: program) else { throw Missing(description: "not installed: \(program)") }
        return found
    }

    fileprivate struct Missing: Error, CustomStringConvertible {
        let description: String
    }
}

extension Trait where Self == ConditionTrait {
    /// Skips a test when one of the programs is missing. With `QUORUM_REQUIRE_PROGRAMS=1`, which `make test` sets, it fails instead.
    ///
    /// The browser is required only with `QUORUM_STRICT=1` too, because Ubuntu has no package of it.
    public static func needs(_ programs: String..., sourceLocation: SourceLocation = #_sourceLocation) -> ConditionTrait {
        let missing = programs.filter { Programs.path(of: $0) == nil }
        let reason = "not installed: " + missing.joined(separator: ", ")
        return .enabled(Comment(rawValue: reason), sourceLocation: sourceLocation) {
            let environment: [String: String] = ProcessInfo.processInfo.environment
            let isRequired: Bool = environment["QUORUM_REQUIRE_PROGRAMS"] == "1"
            let isExcused: Bool = missing == ["/usr/bin/chromium"] && environment["QUORUM_STRICT"] != "1"
            if isRequired, !isExcused, !missing.isEmpty { throw Programs.Missing(description: reason) }
            return missing.isEmpty
        }
    }
}
