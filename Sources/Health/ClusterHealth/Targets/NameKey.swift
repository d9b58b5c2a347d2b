import RaftCore

/// A 64-bit hash that stands for a target's name where names would take too much space. Keys are stored, so the hash must not change.
public enum NameKey {
    /// Hashes the name one byte at a time. With eight bytes at a time, ordinary names such as `db-rack1-n09` and `db-rack9-n02` would
    /// collide.
    public static func of(_ name: String) -> UInt64 {
        var checksum: WordChecksum = WordChecksum(purpose: 0x6e61_6d65)
        for byte in name.utf8 { checksum.add(UInt64(byte)) }
        return checksum.value
    }

    /// The keys of `names`, sorted and without duplicates.
    static func all(of names: [String]) -> [UInt64] { distinct(names.map(of)) }

    /// Sorts `keys` and removes duplicates.
    static func distinct(_ keys: [UInt64]) -> [UInt64] {
        let sorted: [UInt64] = keys.sorted()
        return sorted.indices.filter { $0 == 0 || sorted[$0 - 1] != sorted[$0] }.map { sorted[$0] }
    }
}
