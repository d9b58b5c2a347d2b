import ClusterHealth
import Foundation
import Testing

@testable import WatchList

/// Files in a folder of their own, which is removed with the value.
final class ListFolder {
    let url: URL

    init() throws {
        url = FileManager.default.temporaryDirectory.appending(path: "watch-list-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: url, withIntermediateDirectories: true)
    }

    deinit {
        do { try FileManager.default.removeItem(at: url) } catch { Issue.record(error) }
    }

    func path(_ name: String) -> String { url.path() + "/" + name }

    func write(_ text: String, to name: String) throws { try write(Array(text.utf8), to: name) }

    func write(_ bytes: [UInt8], to name: String) throws { try Data(bytes).write(to: url.appending(path: name)) }

    /// The result for some of the files, with their names instead of their paths.
    func read(_ patterns: String..., hasModuleFile: Bool = false) -> Reading {
        do throws(WatchListErrors) {
            let servers = try WatchFiles(patterns: patterns.map(path), modules: hasModuleFile ? .allInFile : .builtIn).read()
            return Reading(targets: servers.list.targets, warnings: servers.warnings.map(short), errors: [])
        } catch {
            return Reading(targets: [], warnings: [], errors: error.lines.map(short))
        }
    }

    private func short(_ line: String) -> String { line.replacing(url.path() + "/", with: "") }
}

struct Reading: Equatable {
    let targets: [Target]
    let warnings: [String]
    let errors: [String]

    var names: [String] { targets.map(\.name) }
    var addresses: [String] { targets.map(\.address) }
    /// `name=value` of the first target.
    var labels: [String] { targets.first?.labels.map { "\($0.name)=\($0.value)" } ?? [] }
}

/// Reads one text as a file.
func read(_ text: String, as name: String = "a.yml", hasModuleFile: Bool = false) throws -> Reading {
    let folder = try ListFolder()
    try folder.write(text, to: name)
    return folder.read(name, hasModuleFile: hasModuleFile)
}
