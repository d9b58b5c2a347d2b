import RaftCore
import Testing

@testable import ClusterHealth

@Suite struct ListDigestTests {
    private let a = NodeID(1)
    private let b = NodeID(2)
    /// They have the same checksum.
    private let old = TargetList([Target(name: "127.0.21.103:9100", address: "127.0.21.103:9100")])
    private let new = TargetList([Target(name: "127.0.29.108:9100", address: "127.0.29.108:9100")])

    /// With `old` in the files of a and b, as a new store or an old one has it.
    private func cluster(hasSHA256: Bool) -> TargetSetFixture {
        var cluster = TargetSetFixture(voters: 3, list: old)
        for node in [a, b] {
            var change = TargetSetChange()
            let digest = hasSHA256 ? old.digest : ListDigest(checksum: old.digest.checksum)
            change.list = TargetSetChange.ListMark(digest: digest, source: "a", isByHand: false, wallTime: WallTime(milliseconds: 0))
            change.file = TargetSetChange.File(node: node, digest: digest)
            cluster.apply(TargetSetRound(change: change))
        }
        return cluster
    }

    /// The examples of FIPS 180 whose length is a number of words, and one whose padding just fits.
    @Test(arguments: [
        ("", "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"),
        ("abcdbcdecdefdefgefghfghighijhijkijkljklmklmnlmnomnopnopq", "248d6a61d20638b8e5c026930c3e6039a33ce45964ff2167f6ecedd419db06c1"),
        (
            "abcdefghbcdefghicdefghijdefghijkefghijklfghijklmghijklmnhijklmnoijklmnopjklmnopqklmnopqrlmnopqrsmnopqrstnopqrstu",
            "cf5b16a778af8380036ce59e7b0492370b249b11e8f07a51afac45037afee9d1"
        ),
        ("aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa", "97daac0ee9998dfcad6c9c0970da5ca411c86233a944c25b47566f6a7bc1ddd5"),
    ])
    func `the hash is SHA-256`(text: String, expected: String) {
        var (hash, bytes) = (WordSHA256(), Array(text.utf8)[...])
        while !bytes.isEmpty {
            hash.add(bytes.prefix(8).reduce(0) { $0 << 8 | UInt64($1) })
            bytes.removeFirst(8)
        }
        #expect(hash.value.map { String(String(0x100 + Int($0), radix: 16).dropFirst()) }.joined() == expected)
    }

    @Test(arguments: [true, false], [true, false])
    func `an edit that keeps the checksum takes effect, and an old copy does not undo it`(hasSHA256: Bool, isByHand: Bool) throws {
        try #require(old.digest.checksum == new.digest.checksum)
        var cluster = cluster(hasSHA256: hasSHA256)
        #expect(try !cluster.change(.apply(old, at: "a")))
        try cluster.change(isByHand ? .apply(new, at: "a") : .file(new, of: a, name: "a"))
        #expect(cluster.view.targetSet.targets == new.targets)
        try cluster.change(.file(old, of: b, name: "b"))
        #expect(cluster.view.targetSet.targets == new.targets)
        #expect(cluster.view.targetSet.list?.digest.differs(from: old.digest) == true)
    }

    @Test func `after an upgrade, an unchanged file is recorded once and replaces no list`() throws {
        var cluster = cluster(hasSHA256: false)
        let list = cluster.view.targetSet.list
        #expect(try cluster.change(.file(old, of: a, name: "a")) && cluster.view.targetSet.list == list)
        #expect(try !cluster.change(.file(old, of: a, name: "a")))
        cluster.put(TargetSetFixture.list(2), from: "a")
        try cluster.change(.file(old, of: b, name: "b"))
        #expect(cluster.view.targetSet.targets.count == 2 && cluster.view.targetSet.files[b] == old.digest)
    }
}
