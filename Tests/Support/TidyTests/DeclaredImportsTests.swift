import TestSupport
import Testing

/// The manifest hands SwiftPM the indirect dependencies too, so the compiler accepts an import that a module has not declared.
struct DeclaredImportsTests {
    @Test func eachModuleDeclaresWhatItImports() throws {
        let manifest: Manifest = Manifest(try Repository.text("Package.swift"))
        try expectClean(manifest.undeclaredImports)
        let unchecked: [String] = try Repository.swiftFiles().filter { $0.isProgram && manifest.module(of: $0) == nil }.map(\.path)
        #expect(unchecked == [])
    }

    @Test func anIndirectDependencyIsNotDeclared() {
        let rule: Rule = Manifest(
            """
            .target(name: "A"), .target(name: "AB", dependencies: ["A"]),
            .testTarget(
                name: "C",
                dependencies: ["AB"], exclude: ["A"]),
            """
        ).undeclaredImports
        expectFound(rule, "Tests/G/C/Deep/X.swift", "@testable import A")
        expectFound(rule, "Sources/G/A/X.swift", "package import AB")
        expectQuiet(rule, "Sources/G/AB/X.swift", "import A\nimport Foundation")
    }
}

/// The targets as `Package.swift` lists them.
private struct Manifest {
    private let modules: [Module]

    struct Module {
        let name: String
        let dependencies: [String]
    }

    init(_ text: String) {
        modules = text.matches(of: #/(?:[tT]arget|Library)\(\s*name: "([^"]+)"(?:,\s*dependencies: \[([^\]]*)\])?/#).map { match in
            let names: [Substring] = (match.2 ?? "").split { $0.isWhitespace || $0 == "," || $0 == "\"" }
            return Module(name: String(match.1), dependencies: names.map { String($0) })
        }
    }

    func module(of file: SourceFile) -> Module? { modules.first { $0.name == file.target } }

    func undeclaredImports(_ file: SourceFile) -> [Violation] {
        guard let own = module(of: file) else { return [] }
        return file.imports.filter { name in !own.dependencies.contains(name) && modules.contains { $0.name == name } }
            .map { Violation(file, "add \($0) to the dependencies of \(own.name) in Package.swift") }
    }
}
