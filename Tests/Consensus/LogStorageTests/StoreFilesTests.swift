import Foundation
import LogStorage
import RaftCore
import Testing

/// What stands in a storage folder before and after a start.
@Suite struct StoreFilesTests {
    private let temporary: TemporaryFolder
    private let path: String

    init() throws {
        temporary = try TemporaryFolder()
        path = temporary.folder("a")
        try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o755])
    }

    private func permissions(_ name: String) throws -> Int? {
        try FileManager.default.attributesOfItem(atPath: path + "/" + name)[.posixPermissions] as? Int
    }

    @Test(arguments: [storeName, journalName]) func aPipeInPlaceOfAFileIsRefusedAtOnce(name: String) throws {
        let (store, _) = try openStore(path)
        try store.close()
        if FileManager.default.fileExists(atPath: path + "/" + name) { try FileManager.default.removeItem(atPath: path + "/" + name) }
        try #require(unsafe mkfifo(path + "/" + name, 0o600) == 0)
        #expect(refusal(path) == .cannotOpen(file: path + "/" + name, reason: "it is not a regular file"))
    }

    /// The disk may still hold its header, and a power loss would then play back a mixture of two transactions.
    @Test func theJournalOfAFormerProcessIsNeverWrittenOver() async throws {
        let (store, _) = try openStore(path)
        try await store.append(1...3, term: 1)
        try store.close()
        let former = URL(filePath: temporary.folder("former-journal"))
        try FileManager.default.linkItem(atPath: path + "/" + journalName, toPath: former.path)
        let bytes = try Data(contentsOf: former)
        let (again, _) = try openStore(path)
        try await again.append(4...6, term: 2)
        try again.close()
        #expect(try Data(contentsOf: former) == bytes)
    }

    @Test func onlyItsOwnerCanReadAStoreWhateverItsFolderAllows() async throws {
        let (store, _) = try openStore(path)
        try await store.append(1...3, term: 1)
        #expect(try permissions(storeName) == 0o600)
        #expect(try permissions(journalName) == 0o600)
        try store.close()
        // As an earlier version made it.
        try FileManager.default.setAttributes([.posixPermissions: 0o644], ofItemAtPath: path + "/" + storeName)
        let (again, _) = try openStore(path)
        #expect(try permissions(storeName) == 0o600)
        try again.close()
    }

    @Test func aStoreThatWasNeverUsedBindsItsNodeToNoName() async throws {
        let (first, _) = try openStore(path)
        try first.close()
        #expect(try LogStore.check(path: path + "/none", cluster: "other", member: "b") == .absent)
        guard case .found = try LogStore.check(path: path, cluster: "other", member: "b") else {
            Issue.record("a store that nobody uses is read")
            return
        }
        let (second, recovered) = try openStore(path, cluster: "other", member: "b")
        #expect(recovered.clusterID == nil)
        try await second.append(1...1, term: 1)
        try second.close()
        #expect(refusal(path) == .otherCluster(file: path + "/" + storeName, found: "other", expected: "test"))
    }

    @Test func aStoreThatWasMovedOrReplacedIsNoLongerInPlace() async throws {
        let (store, _) = try openStore(path)
        let away = path + ".away"
        #expect(store.isInPlace())
        try FileManager.default.moveItem(atPath: path, toPath: away)
        #expect(!store.isInPlace())
        try await store.append(1...1, term: 1)
        try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
        try FileManager.default.copyItem(atPath: away + "/" + storeName, toPath: path + "/" + storeName)
        #expect(!store.isInPlace(), "a copy does not get what is written")
        try FileManager.default.removeItem(atPath: path)
        try FileManager.default.moveItem(atPath: away, toPath: path)
        #expect(store.isInPlace())
        try store.close()
    }
}
