import CSHA256

/// SHA-256 of a sequence of big-endian 64-bit words.
package struct WordSHA256 {
    private var context: SHA256_CTX = SHA256_CTX()
    /// The words that OpenSSL has not got yet, because a call for each word would cost more than hashing it.
    private var pending: [UInt64] = []

    private static let maximumPending: Int = 512

    package init() { unsafe SHA256_Init(&context) }

    package mutating func add(_ word: UInt64) {
        pending.append(word.bigEndian)
        if pending.count == Self.maximumPending { flush() }
    }

    /// The 32-byte hash of the words added so far.
    package var value: [UInt8] {
        var finished: WordSHA256 = self
        var hash: [UInt8] = Array(repeating: 0, count: Int(SHA256_DIGEST_LENGTH))
        finished.flush()
        unsafe SHA256_Final(&hash, &finished.context)
        return hash
    }

    private mutating func flush() {
        unsafe SHA256_Update(&context, pending, pending.count * MemoryLayout<UInt64>.size)
        pending.removeAll(keepingCapacity: true)
    }
}
