import RaftCore

/// Stands for a target's name where names would take too much room. Keys are stored.
public enum NameKey {
    /// Byte by byte. Summed in words, names as ordinary as `db-rack1-n09` and `db-rack9-n02` would have the same key.
    public static func of(_ name: String) -> UInt64 {
        var checksum: WordChecksum = WordChecksum(purpose: 0x6e61_6d65)
        for byte in name.utf8 { checksum.add(UInt64(byte)) }
        return checksum.value
    }

    /// Ascending, each once.
    static func all(of names: [String]) -> [UInt64] { distinct(names.map(of)) }

    /// Ascending, each once.
    static func distinct(_ keys: [UInt64]) -> [UInt64] {
        let sorted: [UInt64] = keys.sorted()
        return sorted.indices.filter { $0 == 0 || sorted[$0 - 1] != sorted[$0] }.map { sorted[$0] }
    }
}
