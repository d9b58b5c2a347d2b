import CProbeTLS

/// The SHA-1 digest, for protocols that prescribe it, never for security. Nil when OpenSSL cannot compute it.
public func sha1(_ bytes: [UInt8]) -> [UInt8]? {
    var digest: [UInt8] = [UInt8](repeating: 0, count: 20)
    return unsafe quorum_sha1(bytes, bytes.count, &digest) == 1 ? digest : nil
}
