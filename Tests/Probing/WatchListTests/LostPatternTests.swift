import ClusterHealth
import Foundation
import Testing

@testable import WatchList

@Suite struct LostPatternTests {
    private let folder: ListFolder
    private var files: WatchedFiles

    init() throws {
        folder = try ListFolder()
        for name in ["web1", "db1", "db2"] { try folder.write("- targets: [\(name)]", to: "\(name).yml") }
        files = WatchedFiles(patterns: ["web*.yml", "db*.yml", "*.json"].map(folder.path))
        #expect(try read() == ["db1", "db2", "web1"])
    }

    /// The names of the targets, or the errors.
    private mutating func read() throws -> [String] {
        switch try #require(files.poll() ?? files.poll()) {
        case .success(let reading): return reading.list.targets.map(\.name)
        case .failure(let errors): return errors.lines.map { $0.replacing(folder.path(""), with: "") }
        }
    }

    private func remove(_ name: String) throws { try FileManager.default.removeItem(atPath: folder.path(name)) }

    @Test mutating func `a pattern may lose each file but its last one`() throws {
        try remove("db1.yml")
        #expect(try read() == ["db2", "web1"])
        try remove("db2.yml")
        let error = "db*.yml: no file has this name any more. If its targets should go, leave a file that holds []"
        #expect(try read() == [error])
        try folder.write("- targets: [web2]", to: "web2.yml")
        #expect(try read() == [error])
        try folder.write("[]", to: "db3.yml")
        #expect(try read() == ["web1", "web2"])
    }

    @Test mutating func `a file that was never accepted may go`() throws {
        try folder.write("{", to: "stray.json")
        #expect(try read().first?.hasPrefix("stray.json:") == true)
        try remove("stray.json")
        #expect(try read() == ["db1", "db2", "web1"])
    }

    @Test mutating func `a pattern that is no longer given is forgotten`() throws {
        try files.matched.write(storagePath: folder.path("."))
        try remove("web1.yml")
        let both = ["web*.yml", "db*.yml"].map(folder.path)
        files = WatchedFiles(patterns: both, matched: MatchedFiles(storagePath: folder.path(".")))
        #expect(try read().first?.hasPrefix("web*.yml: no file has this name any more") == true)
        for patterns in [[both[1]], both] {
            files = WatchedFiles(patterns: patterns, matched: files.matched)
            #expect(try read() == ["db1", "db2"])
        }
    }

    private mutating func watchSites(_ file: String) throws {
        for site in ["east", "west"] {
            try FileManager.default.createDirectory(atPath: folder.path("\(site)/lists"), withIntermediateDirectories: true)
            try folder.write("- targets: [\(site)]", to: "\(site)/\(file)")
        }
        files = WatchedFiles(patterns: [folder.path("*/" + file.replacing("a.yml", with: "*.yml"))])
        #expect(try read() == ["east", "west"])
    }

    private func unmountWest() throws {
        try FileManager.default.moveItem(atPath: folder.path("west"), toPath: folder.path(".disk"))
        try FileManager.default.createDirectory(atPath: folder.path("west"), withIntermediateDirectories: false)
    }

    @Test(arguments: ["a.yml", "lists/a.yml"]) mutating func `one empty mount point is an error, also after a restart`(file: String) throws
    {
        try watchSites(file)
        try files.matched.write(storagePath: folder.path("."))
        try unmountWest()
        let error = "west/\(file): is gone, and its directory may be unmounted. If its targets should go, leave a file that holds []"
        #expect(try read() == [error])
        let pattern = folder.path("*/" + file.replacing("a.yml", with: "*.yml"))
        files = WatchedFiles(patterns: [pattern], matched: MatchedFiles(storagePath: folder.path(".")))
        #expect(try read() == [error])
        try remove("west")
        #expect(try read() == ["east"])
    }

    @Test(arguments: ["west/lists/a.yml", "west/lists", "west"]) mutating func `a site's last file may be deleted`(path: String) throws {
        try watchSites("lists/a.yml")
        try remove(path)
        #expect(try read() == ["east"])
    }

    @Test(arguments: ["b.yml", "README"]) mutating func `a new directory with other files replaces the former ones`(file: String) throws {
        try watchSites("a.yml")
        try unmountWest()
        try folder.write("[]", to: "west/" + file)
        #expect(try read() == ["east"])
    }

    /// A loop of links fails a search as a broken mount does, and also for root.
    @Test mutating func `one of several directories that cannot be searched is an error`() throws {
        for site in ["east", "west"] {
            try FileManager.default.createDirectory(atPath: folder.path(site), withIntermediateDirectories: false)
            try folder.write("- targets: [\(site)]", to: "\(site)/a.yml")
        }
        files = WatchedFiles(patterns: [folder.path("*/*.yml")])
        #expect(try read() == ["east", "west"])
        try remove("west")
        try FileManager.default.createSymbolicLink(atPath: folder.path("west"), withDestinationPath: "west")
        #expect(try read().first?.hasPrefix("west/a.yml: cannot be read") == true)
        try remove("west")
        #expect(try read() == ["east"])
    }
}
