import WebSecurity

/// The password of the nodes' web port. setup.yml names its file, as in `web-password: {file: secrets/web.password}`.
struct WebPassword: Sendable {
    /// The password's file, relative to the set-up's directory.
    let path: String
    /// The password. It is empty if `--check` skips the missing file.
    let text: String

    static let key: String = "web-password"
    /// The user's name. It differs from those in the manual's examples, so that a web configuration with such users can be added.
    static let user: String = "quorum"
    /// The `--web.config.file` that `init` generates for a node whose settings name none.
    static let webFile: String = "web-password.yml"
    /// The copy of the password beside prometheus.yml.
    static let prometheusFile: String = "quorum-web.password"
    /// bcrypt ignores all further bytes.
    private static let maximumBytes: Int = 72
    private static let saltLength: Int = 22

    /// Reads the password that the key `web-password` names. Returns nil if setup.yml lacks that key.
    init?(namedIn document: YAMLValue, reader: SetupReader) throws(SetupError) {
        guard let value = document[Self.key] else { return nil }
        // An empty value is an error too, so that an unset variable of a template does not open the port.
        guard let path = value["file"]?.text else {
            throw reader.error(value, "\(Self.key) names no file; allowed: {file: PATH}. For a port without a password, remove the key")
        }
        self.path = path
        text = reader.secrets.contents[path]?.text ?? ""
        guard text.utf8.count <= Self.maximumBytes, text.utf8.allSatisfy({ $0 >= 0x20 }) else {
            let shown: String = reader.secrets.directory.shown(path)
            throw SetupError("\(shown) is no password; allowed: one line of up to \(Self.maximumBytes) bytes")
        }
    }

    /// A new password of 24 letters and digits, which needs no quotes in a shell, a URL or YAML.
    static func random() -> String {
        let letters: [Character] = Array("ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz23456789")
        return String((0..<24).compactMap { _ in letters.randomElement() })
    }

    /// The password's bcrypt hash.
    ///
    /// - Parameter seed: bytes that only this set-up has. The salt follows from them, so that each update generates the same hash.
    func hash(seed: [UInt8]) throws(SetupError) -> String {
        let salt: Substring = (fingerprint(seed) + String(repeating: ".", count: Self.saltLength)).prefix(Self.saltLength)
        guard let hash = PasswordHashing.hash(Array(text.utf8), setting: "$2y$10$" + salt) else {
            throw SetupError("the web port's password cannot be hashed, because this machine has no libxcrypt with bcrypt")
        }
        return hash
    }
}
