import Foundation
import TestSupport

extension Repository {
    /// The Swift sources of the program, of its tests and of the manifest.
    static func swiftFiles() throws -> [SourceFile] { try swift.get() }

    private static let swift = Result {
        let found = paths(below: "Sources", ending: ".swift") + paths(below: "Tests", ending: ".swift") + ["Package.swift"]
        return try found.map { SourceFile(path: $0, text: try text($0)) }
    }

    /// What people read and machines load beside the Swift sources.
    static func otherFiles() throws -> [SourceFile] {
        let top = try FileManager.default.contentsOfDirectory(atPath: root.path)
            .filter { $0.hasSuffix(".md") || $0.hasSuffix(".yml") || $0 == "Makefile" }
        let folders: [String] = ["rules", "grafana", "packaging", "make", ".ci", ".github"]
        let below = folders.flatMap { paths(below: $0) } + paths(below: "docs", ending: ".md")
        return try (top + below).filter { !$0.hasSuffix(".pyc") }.sorted().map { SourceFile(path: $0, text: try text($0)) }
    }
}

/// One file as a rule sees it: a path and a text, so that a test can hand it planted ones.
struct SourceFile: Sendable {
    let path: String
    let text: String
    /// The text without comments and with string literals emptied, line for line the same.
    let code: String
    let codeLines: [Substring]

    init(path: String, text: String) {
        self.path = path
        self.text = text
        code = path.hasSuffix(".swift") ? CodeText.strip(text) : text
        codeLines = code.split(separator: "\n", omittingEmptySubsequences: false)
    }

    /// `Sources/GROUP/X/…` and `Tests/GROUP/X/…` belong to X; anything else to no target.
    var target: String? {
        let parts = path.split(separator: "/")
        return parts.count > 3 && (parts[0] == "Sources" || parts[0] == "Tests") ? String(parts[2]) : nil
    }

    var isProgram: Bool { path.hasPrefix("Sources/") }

    var isGenerated: Bool { path.hasSuffix(".pb.swift") }

    /// The modules it imports, whatever the access level or the kind of import.
    var imports: [String] {
        codeLines.filter { $0.contains("import") }.compactMap { line in
            let words = line.split(whereSeparator: { $0 == " " || $0 == "\t" }).map(String.init)
            guard let at = words.firstIndex(of: "import"), words[..<at].allSatisfy(SourceFile.mayPrecedeImport) else { return nil }
            let kinds = ["struct", "class", "enum", "protocol", "func", "var", "let", "typealias"]
            let name = words[(at + 1)...].first { !kinds.contains($0) }
            return name.map { String($0.prefix { $0 != "." && $0 != ";" }) }
        }
    }

    private static func mayPrecedeImport(_ word: String) -> Bool {
        word.hasPrefix("@") || ["public", "package", "internal", "fileprivate", "private", "unsafe"].contains(word)
    }
}
