import RaftCore

/// Identifies the content of a target list.
public struct ListDigest: Hashable, Sendable {
    /// The one that users see, and the only one in the roster's chain. Two small edits can cancel in it.
    public var checksum: UInt64
    /// 32 bytes; nil when it has passed through version 0.2.0. So replicas may differ in whether they have it.
    public var sha256: [UInt8]?

    public init(checksum: UInt64, sha256: [UInt8]? = nil) { (self.checksum, self.sha256) = (checksum, sha256) }

    /// - Parameter targets: ascending by name.
    init(of targets: [Target]) {
        var (weak, strong): (WordChecksum, WordSHA256) = (WordChecksum(purpose: 6), WordSHA256())
        for target in targets {
            // The words alone do not say where a target ends.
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

    /// Packs texts as `WordChecksum` does, but without an array, because a list has half a million and is summed on the Raft loop.
    fileprivate func forEachWord(_ add: (UInt64) -> Void) {
        func addText(_ text: String) {
            add(UInt64(text.utf8.count))
            var (word, shift): (UInt64, UInt64) = (0, 0)
            for byte in text.utf8 {
                word |= UInt64(byte) &<< shift
                shift += 8
                guard shift == 64 else { continue }
                add(word)
                (word, shift) = (0, 0)
            }
            if shift > 0 { add(word) }
        }
        addText(name)
        addText(address)
        add(UInt64(probe.rawValue))
        add(UInt64(labels.count))
        for label in labels {
            addText(label.name)
            addText(label.value)
        }
        // Programs of the first level must reach the same sum.
        guard !isOfFirstLevel else { return }
        add(UInt64(intervalMilliseconds) << 32 | UInt64(timeoutMilliseconds))
        for text in [module, hostname, source] { addText(text) }
    }
}
