import CCrypt

/// The system's password hashing.
public enum PasswordHashing {
    /// The memory that one call needs: the size of `struct crypt_data`.
    private static let memoryBytes = 32_768

    /// Hashes a password.
    /// - Parameter setting: the method, its cost and a salt; a whole hash will do.
    /// - Returns: nil when the system refuses the setting or the password, which can have at most 511 bytes.
    public static func hash(_ password: [UInt8], setting: String) -> String? {
        // Refuse a password with a zero byte, because libcrypt would ignore everything after that byte.
        guard !password.contains(0) else { return nil }
        let phrase = password.map { CChar(bitPattern: $0) } + [0]
        var memory = [UInt8](repeating: 0, count: memoryBytes)
        return unsafe memory.withUnsafeMutableBytes { memory -> String? in
            guard let hash = unsafe crypt_rn(phrase, setting, memory.baseAddress, Int32(memory.count)) else { return nil }
            return unsafe String(cString: hash)
        }
    }
}
