import ClusterHealth
import Testing

@testable import WatchList

/// How a node tells an unchanged file from an edited one.
@Suite struct KnownContentsTests {
    private let beside: ListModules = ListModules(definedInFile: ["other"])

    private func reading(_ targets: String, _ modules: ListModules, in folder: borrowing ListFolder) throws -> LoadedTargets {
        try folder.write("- labels: {module: icmp}\n  targets: \(targets)\n", to: "a.yml")
        return try WatchFiles(patterns: [folder.path("a.yml")], modules: modules).read()
    }

    @Test(arguments: ["", "[{", "[{\"content\": 1}]"], [false, true])
    func withoutARecordOneMoreReadingFindsTheFormerList(record: String, hadModuleFile: Bool) throws {
        let folder = try ListFolder()
        if !record.isEmpty { try folder.write(record, to: "target-digests") }
        let accepted: ListDigest = try reading("[a]", hadModuleFile ? .allInFile : .builtIn, in: folder).list.digest
        var known: KnownContents = KnownContents(storagePath: folder.path("."))
        let present: LoadedTargets = try reading("[a]", hadModuleFile ? beside : ListModules(definedInFile: ["icmp"]), in: folder)
        #expect(known.record(present, as: present.list.digest, accepted: accepted) == [accepted])
    }

    @Test func theAcceptedContentOutlastsManyEditsAndANewOrder() throws {
        let folder = try ListFolder()
        var known: KnownContents = KnownContents()
        let first: LoadedTargets = try reading("[a, b]", .allInFile, in: folder)
        _ = known.record(first, as: first.list.digest, accepted: nil)
        for targets in (0..<20).map({ "[a, b\($0)]" }) + ["[ab]", "[a,   b] # A comment.", "[b, a]"] {
            let present: LoadedTargets = try reading(targets, beside, in: folder)
            let former: [ListDigest] = known.record(present, as: present.list.digest, accepted: first.list.digest)
            #expect(former == (targets.hasSuffix(".") || targets == "[b, a]" ? [first.list.digest] : []), "\(targets)")
        }
    }
}
