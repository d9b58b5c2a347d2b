import RaftCore

/// Identifies the content of a target list.
public struct ListDigest: Codable, Hashable, Sendable {
    /// A weak checksum of the list: two small edits can cancel each other out. This is the value that users see. `TargetSet.chain` includes
    /// this checksum, and does not include `sha256`.
    public var checksum: UInt64
    /// The SHA-256 of the list. Old stores lack it. So some replicas may have the field while others do not.
    public var sha256: [UInt8]?

    public init(checksum: UInt64, sha256: [UInt8]? = nil) {
        self.checksum = checksum
        self.sha256 = sha256
    }

    /// - Parameter targets: ascending by name.
    init(of targets: [Target]) {
        var weak: WordChecksum = WordChecksum(purpose: 6)
        var strong: WordSHA256 = WordSHA256()
        for target in targets {
            // First hash whether the target has the optional fields. Without that, the hashed words would not show where one target ends
            // and the next begins.
            strong.add(target.isOfFirstLevel ? 0 : 1)
            target.forEachWord { word in
                weak.add(word)
                strong.add(word)
            }
        }
        self.init(checksum: weak.value, sha256: strong.value)
    }

    /// Whether the lists are known to differ.
    public func differs(from other: ListDigest) -> Bool {
        sha256 == nil || other.sha256 == nil ? checksum != other.checksum : self != other
    }
}

extension Target {
    func add(to checksum: inout WordChecksum) { forEachWord { checksum.add($0) } }

    /// Calls `add` with each 64-bit word of the target. Texts are packed as in `WordChecksum`, but without allocating an array, because a
    /// list can have half a million texts and is hashed on the Raft loop.
    fileprivate func forEachWord(_ add: (UInt64) -> Void) {
        func addText(_ text: String) {
            let bytes: Span<UInt8> = text.utf8.span
            var start: Int = 0
            add(UInt64(bytes.count))
            while start < bytes.count {
                var word: UInt64 = 0
                for offset in 0..<min(8, bytes.count - start) { word |= UInt64(bytes[start + offset]) &<< UInt64(8 * offset) }
                add(word)
                start += 8
            }
        }
        addText(name)
        addText(address)
        add(UInt64(probe.rawValue))
        add(UInt64(labels.count))
        for label in labels {
            addText(label.name)
            addText(label.value)
        }
        // Programs at `FeatureLevel.targets` do not know the following fields, and must compute the same checksum.
        guard !isOfFirstLevel else { return }
        add(UInt64(intervalMilliseconds) << 32 | UInt64(timeoutMilliseconds))
        for text in [module, hostname, source] { addText(text) }
    }
}
