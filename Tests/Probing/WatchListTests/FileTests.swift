import ClusterHealth
import DocumentFiles
import Foundation
import Glibc
import Testing

@testable import WatchList

/// Files as people, editors and other systems leave them.
@Suite struct FileTests {
    private static let text = "- targets: ['db1:5432']\n  labels: {room: Büro}\n"

    @Test(arguments: [String.Encoding.utf16LittleEndian, .utf16BigEndian], [true, false])
    func utf16IsRefusedWithAndWithoutItsMark(encoding: String.Encoding, hasMark: Bool) throws {
        let folder = try ListFolder()
        let text = (hasMark ? "\u{FEFF}" : "") + Self.text
        try folder.write(Array(try #require(text.data(using: encoding))), to: "a.yml")
        #expect(folder.read("a.yml").errors.map { $0.hasSuffix("save the file as UTF-8") } == [true])
    }

    @Test func marksAndForeignLineEndsDoNotMatter() throws {
        let json = "[{\"targets\": [\"db1:5432\"],\n\"labels\": {\"room\": \"Büro\"}}]"
        for end in ["\r\n", "\r"] {
            #expect(try read("\u{FEFF}" + Self.text.replacing("\n", with: end)).labels == ["room=Büro"])
            #expect(try read("\u{FEFF}" + json.replacing("\n", with: end), as: "a.json").labels == ["room=Büro"])
        }
    }

    /// Versions of libyaml differ on `:` and `?` in a flow sequence.
    @Test func aURLWithAQueryNeedsNoQuotes() throws {
        #expect(try read("- targets: [http://a/b?c=d]").addresses == ["http://a/b?c=d"])
    }

    @Test func anotherEncodingIsNamedWithItsPlace() throws {
        let folder = try ListFolder()
        try folder.write(Array("# x\n- targets: [B".utf8) + [0xFC, 0x5D], to: "a.yml")
        #expect(folder.read("a.yml").errors == ["a.yml:2:14: is a character that is not UTF-8; save the file as UTF-8"])
    }

    /// A file without a list may be about to be written, or its generator may have failed.
    @Test func onlyAnExplicitListOrTheTemplateIsEmpty() throws {
        #expect(try read("[]") == Reading(targets: [], warnings: [], errors: []))
        #expect(try read("[]", as: "a.json") == Reading(targets: [], warnings: [], errors: []))
        for (text, name) in ["", "\n", "\r\n", "\u{FEFF}", "# Generated.\n", "---\n", "null"].map({ ($0, "a.yml") }) + [
            ("null\n", "a.json")
        ] {
            #expect(try read(text, as: name).errors.map { $0.hasPrefix("\(name):1:1: the file holds nothing") } == [true], "\(text)")
        }
        for start in ["", "\u{FEFF}"] {
            let template: String = start + WatchFiles.templateStart + " reaches the whole cluster.\r\n#\r\n"
            #expect(try read(template) == Reading(targets: [], warnings: ["a.yml:1:1: the file lists no targets"], errors: []))
            #expect(try read(template + "- targets: [a]").names == ["a"])
        }
        let folder = try ListFolder()
        try folder.write("- targets: [a]\n- targets:\n- {}\n- targets: []\n- {targets: ['', ~], labels: []}", to: "1.yml")
        #expect(folder.read("1.yml").names == ["a"])
        try folder.write("", to: "2.json")
        #expect(folder.read("1.yml", "2.json").errors.first?.contains("2.json:1:1: the file holds nothing") == true)
    }

    /// An editor may have taken it away for a moment.
    @Test func aMissingFileDoesNotEndTheWatchOfItsServers() throws {
        let folder = try ListFolder()
        try folder.write("- targets: [a]", to: "1.yml")
        #expect(folder.read("1.yml", "2.yml").errors.first?.contains("2.yml: no file has this name") == true)
        #expect(folder.read("*.json", "?.json").errors.count == 1)
    }

    @Test func aSecondDocumentIsLeftOutAndNamed() throws {
        let reading = try read("---\n- targets: [a]\n---\n- targets: [b]\n")
        #expect(reading.names == ["a"])
        #expect(reading.warnings == ["a.yml:3:1: a second document begins here, and only the first one counts"])
    }

    @Test func patternsFindTheirFiles() throws {
        let folder = try ListFolder()
        try folder.write("- targets: [a]", to: "r1.yml")
        try folder.write("- targets: [b]", to: "r2.yml")
        try folder.write("- targets: [c]", to: "r[1].yml")
        #expect(folder.read("r?.yml").names == ["a", "b"])
        #expect(folder.read("r[1].yml").names == ["c"])
        let partly = folder.read("r1.yml", "s*.yml")
        #expect(partly.names == ["a"])
        #expect(partly.warnings == ["s*.yml: no file has this name"])
        #expect(folder.read("s.yml").errors.count == 1)
    }

    @Test func whatIsNoFileIsNamed() throws {
        let folder = try ListFolder()
        try FileManager.default.createDirectory(at: folder.url.appending(path: "d.yml"), withIntermediateDirectories: false)
        #expect(folder.read("d.yml").errors == ["d.yml: is a directory; allowed: a file, or a pattern such as d.yml/*.yml"])
        #expect(unsafe mkfifo(folder.path("p.yml"), 0o600) == 0)
        #expect(folder.read("p.yml").errors == ["p.yml: is a pipe or a device; allowed: a file"])
        try FileManager.default.createSymbolicLink(atPath: folder.path("l.yml"), withDestinationPath: "nowhere")
        #expect(folder.read("l.yml").errors == ["l.yml: cannot be read: No such file or directory"])
        #expect(throws: ListProblem(text: "is too large: the limit is 4 bytes")) {
            try folder.write("12345", to: "big.yml")
            _ = try ListFile.read(folder.path("big.yml"), maximumBytes: 4)
        }
    }

    @Test func filesThatAreTooLargeTogetherNameTheWholeLimit() throws {
        let folder = try ListFolder()
        try folder.write("[]", to: "1.yml")
        try folder.write([UInt8](repeating: 0x20, count: ListFile.maximumBytes - 1), to: "2.yml")
        #expect(folder.read("*.yml").errors == ["2.yml: is too large: the limit is 67108864 bytes for all files together"])
    }

    @Test func aChangedFileIsReadOnceItRests() throws {
        let folder = try ListFolder()
        try folder.write("- targets: [a]", to: "a.yml")
        var files = WatchedFiles(patterns: [folder.path("*.yml")])
        #expect(try files.poll()?.get().list.targets.map(\.name) == ["a"])
        #expect(files.poll() == nil)
        try folder.write("- targets: [a", to: "a.yml")
        #expect(files.poll() == nil)
        try folder.write("- targets: [a, b]", to: "a.yml")
        #expect(try files.poll()?.get().list.targets.map(\.name) == ["a", "b"])
        #expect(files.poll() == nil)
        try folder.write("- targets: [c]", to: "b.yml")
        #expect(files.poll() == nil)
        #expect(try files.poll()?.get().list.targets.map(\.name) == ["a", "b", "c"])
    }
}
