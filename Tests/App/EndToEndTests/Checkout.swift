import Foundation
import Testing

/// Finds the project's files without knowing how the tests are laid out.
enum Checkout {
    /// The directory of `Package.swift`.
    static func root() throws -> URL {
        let file = URL(filePath: #filePath)
        let parents = sequence(first: file) { $0.deletingLastPathComponent() }.prefix(file.pathComponents.count)
        return try #require(parents.first { FileManager.default.fileExists(atPath: $0.path + "/Package.swift") })
    }

    /// The file with this name, anywhere below `Tests`.
    static func testFile(_ name: String) throws -> URL {
        let tests = try root().appending(path: "Tests")
        let paths = try FileManager.default.subpathsOfDirectory(atPath: tests.path)
        return tests.appending(path: try #require(paths.first { $0.hasSuffix("/" + name) }, "no \(name) below Tests"))
    }
}
