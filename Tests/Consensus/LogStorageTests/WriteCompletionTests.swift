import FaultyFileSystem
import LogStorage
import RaftCore
import Synchronization
import Testing

@Suite struct WriteCompletionTests {
    private let disk: FaultyDisk = FaultyDisk(seed: 1)

    @Test func `Writes complete in the order of their calls, and before the store has closed`() throws {
        let (store, _) = try open()
        let completed = Mutex<[UInt64]>([])
        for index in UInt64(1)...50 {
            store.write([storageWrite(index...index, term: 1)]) { result in
                if case .success = result { completed.withLock { $0.append(index) } }
            }
        }
        try store.close()
        #expect(completed.withLock { $0 } == Array(1...50))
    }

    @Test func `A write survives a power loss at the moment of its completion`() throws {
        let (store, _) = try open()
        store.write([storageWrite(1...3, term: 1)]) { _ in disk.losePower(.scattered(keeps: 0)) }
        try store.close()
        #expect(try open().1.entries.count == 3)
    }

    @Test(arguments: 1...4)
    func `A failed sync is a failed write, not damage`(sync: Int) async throws {
        let (store, _) = try open()
        disk.faults.syncsUntilFailure = sync
        await #expect(throws: LogStorageError.cannotWrite(file: store.file, reason: "disk I/O error")) {
            try await store.append(1...1, term: 1)
        }
        try store.close()
    }

    private func open() throws -> (LogStore, RecoveredStore) {
        try LogStore.open(in: FaultyFolder(disk), cluster: "test", member: "a", incarnation: NodeID(1))
    }
}
