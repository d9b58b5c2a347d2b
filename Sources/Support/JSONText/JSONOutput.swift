/// The text of a JSON document while it is written. An object's members are written as they come, and sorted when the object ends.
struct JSONOutput {
    private(set) var bytes: [UInt8] = []
    /// The objects and arrays that have not ended, outermost first.
    private var open: [Container] = []
    /// The members of all open objects.
    private var members: [Member] = []
    private var scratch: [UInt8] = []

    private struct Container {
        let isObject: Bool
        let firstMember: Int
        var count: Int = 0
    }

    private struct Member {
        /// The key's first eight bytes, which decide most comparisons.
        let rank: UInt64
        let key: String
        /// The member's place in `bytes`. The end is set when the object ends.
        let start: Int
        var end: Int = 0
    }

    /// How many containers are open.
    var depth: Int { open.count }

    /// How many values the open container at `depth` has.
    func count(at depth: Int) -> Int { open[depth - 1].count }

    mutating func begin(isObject: Bool) {
        open.append(Container(isObject: isObject, firstMember: members.count))
        bytes.append(isObject ? UInt8(ascii: "{") : UInt8(ascii: "["))
    }

    /// Ends containers until only `depth` are open.
    mutating func end(below depth: Int) {
        while open.count > depth {
            let container: Container = open.removeLast()
            if container.isObject {
                sortMembers(from: container.firstMember)
                members.removeLast(members.count - container.firstMember)
            }
            bytes.append(container.isObject ? UInt8(ascii: "}") : UInt8(ascii: "]"))
        }
    }

    /// Prepares for the next value of the array at `depth`.
    mutating func beginElement(at depth: Int) {
        precondition(open.count >= depth, "a container is used after its end")
        if open.count > depth { end(below: depth) }
        if open[depth - 1].count > 0 { bytes.append(UInt8(ascii: ",")) }
        open[depth - 1].count += 1
    }

    /// Prepares for the next value of the object at `depth`.
    mutating func beginMember(_ key: String, at depth: Int) {
        beginElement(at: depth)
        let text: Span<UInt8> = key.utf8.span
        var rank: UInt64 = 0
        for offset in 0..<min(8, text.count) { rank |= UInt64(text[offset]) &<< UInt64(truncatingIfNeeded: 56 - 8 * offset) }
        members.append(Member(rank: rank, key: key, start: bytes.count))
        add(string: key)
        bytes.append(UInt8(ascii: ":"))
    }

    /// Adds a number, `true`, `false` or `null`.
    mutating func add(word: String) { bytes.append(word) }

    mutating func add(string: String) {
        let text: Span<UInt8> = string.utf8.span
        var escapes: UInt8 = 0
        // The loop has no branch, so that the compiler vectorises it.
        for position in text.indices { escapes |= Self.needsEscape(text[position]) ? 1 : 0 }
        bytes.append(UInt8(ascii: "\""))
        if escapes == 0 { bytes.append(string) } else { for byte in string.utf8 { add(escaping: byte) } }
        bytes.append(UInt8(ascii: "\""))
    }

    private static func needsEscape(_ byte: UInt8) -> Bool { byte < 0x20 || byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "\\") }

    private mutating func add(escaping byte: UInt8) {
        switch byte {
        case _ where !Self.needsEscape(byte): bytes.append(byte)
        case 0x08: bytes.append(#"\b"#)
        case 0x09: bytes.append(#"\t"#)
        case 0x0A: bytes.append(#"\n"#)
        case 0x0C: bytes.append(#"\f"#)
        case 0x0D: bytes.append(#"\r"#)
        case ..<0x20: bytes.append((byte < 0x10 ? #"\u000"# : #"\u00"#) + String(byte, radix: 16))
        default: bytes += [UInt8(ascii: "\\"), byte]
        }
    }

    /// Sorts the members of the innermost object, whose last member ends with `bytes`.
    private mutating func sortMembers(from first: Int) {
        let own: Range<Int> = first..<members.count
        func precedes(_ one: Member, _ other: Member) -> Bool {
            one.rank == other.rank ? one.key.utf8.lexicographicallyPrecedes(other.key.utf8) : one.rank < other.rank
        }
        guard own.dropFirst().contains(where: { precedes(members[$0], members[$0 - 1]) }) else { return }
        let start: Int = members[first].start
        for index in own { members[index].end = index + 1 < own.upperBound ? members[index + 1].start - 1 : bytes.count }
        members[own].sort(by: precedes)
        scratch.removeAll(keepingCapacity: true)
        for index in own {
            if index > first { scratch.append(UInt8(ascii: ",")) }
            scratch += bytes[members[index].start..<members[index].end]
        }
        bytes.replaceSubrange(start..<bytes.count, with: scratch)
    }
}

extension [UInt8] {
    /// This is faster than appending `text.utf8`, which does not copy a short string in one piece.
    fileprivate mutating func append(_ text: String) {
        var text: String = text
        text.withUTF8 { unsafe append(contentsOf: $0) }
    }
}
