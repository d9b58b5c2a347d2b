import ClusterHealth
import Foundation
import Protobuf
import RaftCore
import SQLite
import TestSupport
import Testing
import Zlib

@testable import WireFormat

/// What released builds stored is decoded into the program's values, and must give the same bytes again. `BuildFixtureTests` does it
/// for frames.
@Suite struct ReleasedBytesTests {
    @Test func `The fixtures include those of release 0.3.0`() {
        for kind in ["store", "backup"] { #expect(Self.fixtures(kind).contains { $0.contains("f565eb9") }) }
    }

    @Test(arguments: fixtures("store"))
    func `Every row of a store is encoded as it was`(name: String) throws {
        try withTemporaryFolder { folder in
            let file = folder.appending(path: storeName)
            try Data(content(of: name)).write(to: file)
            let db = try SQLiteConnection(path: file.path, access: .read)
            let memberships = try blobs(db, "log WHERE kind = 1")
            for bytes in memberships { #expect(EntryCoding.encode(try EntryCoding.decode(.membership, bytes)).bytes == bytes) }
            // That store has no snapshot, and its commands are filler.
            guard name != "store-0.1.0.txt" else { return #expect(!memberships.isEmpty) }

            let commands = try blobs(db, "log WHERE kind = 2")
            #expect(!commands.isEmpty)
            for bytes in commands { #expect(HealthRoundCoding.encode(try HealthRoundCoding.decode(bytes)) == bytes) }

            let parts = try blobs(db, "snapshot ORDER BY part")
            guard let head = parts.first else { return }
            #expect(wireChunk(try readChunk(WireSnapshotChunk(serializedBytes: head))).serializedBytes() == head)
            let view = Array(parts.dropFirst().joined())
            #expect(SnapshotCoding.encode(try SnapshotCoding.decode(view)) == view)
        }
    }

    @Test(arguments: fixtures("backup"))
    func `A backup is encoded as it was`(name: String) throws {
        let bytes = try content(of: name)
        #expect(BackupFile.encode(try BackupFile.decode(bytes)) == bytes)
    }

    private static func fixtures(_ kind: String) -> [String] {
        let paths = Repository.paths(below: "Tests/Consensus/LogStorageTests/Fixtures", ending: ".txt")
        return paths.map { URL(filePath: $0).lastPathComponent }.filter { $0.hasPrefix(kind) }
    }

    private func content(of name: String) throws -> [UInt8] {
        let bytes = [UInt8](try FormerFormatTests.fixture(name))
        return name.hasSuffix(".gz.txt") ? try gunzip(bytes, maximumCount: 16 << 20) : bytes
    }

    private func blobs(_ db: SQLiteConnection, _ source: String) throws -> [[UInt8]] {
        try db.rows("SELECT content FROM \(source)").map { row in
            guard case .blob(let bytes) = row[0] else { throw WireFormatError.malformed(what: source) }
            return bytes
        }
    }
}
