import CommandFixtures
import Foundation
import Testing

@testable import OperatorCommands

/// Files that are written together, and read as a whole.
@Suite struct PrivateFilesTests {
    private let scratch: Scratch

    init() throws { scratch = try Scratch() }

    private func write(_ names: [String], _ text: String, replacing: Bool = false) throws(CommandFailure) {
        try PrivateFiles.write(names.map { (scratch.path + "/" + $0, "\(text) \($0)", 0o600) }, replacing: replacing)
    }

    private var names: [String] { get throws { try FileManager.default.contentsOfDirectory(atPath: scratch.path).sorted() } }

    @Test(arguments: ["one", "two", "three"]) func whereOneExistsNoneIsWritten(existing: String) throws {
        try write([existing], "old")
        let error = #expect(throws: CommandFailure.self) { try write(["one", "two", "three"], "new") }
        #expect(error?.description == "\(scratch.path)/\(existing) exists already; --force replaces it")
        #expect(try names == [existing] && scratch.text(existing) == "old \(existing)")
        try write(["one", "two", "three"], "new", replacing: true)
        #expect(try names == ["one", "three", "two"] && names.allSatisfy { scratch.text($0) == "new \($0)" })
    }

    /// The text may be a private key.
    @Test func aFileThatCannotBeReplacedLeavesNothingBehind() throws {
        try FileManager.default.createDirectory(atPath: scratch.path + "/key/full", withIntermediateDirectories: true)
        let error = #expect(throws: CommandFailure.self) { try write(["key"], "new", replacing: true) }
        #expect(error?.description == "\(scratch.path)/key: cannot be written: Is a directory")
        #expect(try names == ["key"])
    }

    @Test func onlyAFileThatIsMissingHasAHint() throws {
        try scratch.file("there", "text")
        #expect(try PrivateFiles.read(scratch.path + "/there", missing: "make it") == "text")
        let missing = #expect(throws: CommandFailure.self) { try PrivateFiles.read(scratch.path + "/gone", missing: "make it") }
        #expect(missing?.description.hasSuffix(": make it") == true && missing?.description.hasPrefix(scratch.path + "/gone: ") == true)
        let folder = #expect(throws: CommandFailure.self) { try PrivateFiles.read(scratch.path, missing: "make it") }
        #expect(folder?.description.contains("make it") == false, "\(folder as Any)")
    }
}
