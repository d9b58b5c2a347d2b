import Certificates

/// The content of `ca.fingerprints`, which records the CAs that the machines trust. The file is committed to git, so that `init` does not
/// create new CAs in a checkout that lacks the keys.
struct CAFingerprints {
    /// The fingerprints, by the CA's directory. During a rotation a CA has two certificates, and the first one signs.
    var byDirectory: [String: [String]] = [:]

    static let fileName: String = "ca.fingerprints"

    init() {}

    /// Reads `ca.fingerprints`. Returns nil if the file is missing or names no CA.
    init?(in directory: SetupDirectory) throws(SetupError) {
        guard let text = try directory.decodedText(Self.fileName) else { return nil }
        for (number, line) in text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).enumerated() {
            let words: [Substring] = line.prefix { $0 != "#" }.split(whereSeparator: \.isWhitespace)
            guard let first = words.first else { continue }
            let isKnown: Bool = CertificateAuthorities.Kind.allCases.contains { $0.directory == first }
            guard words.count == 2, isKnown, words[1].split(separator: ":").count == 32 else {
                throw SetupError("\(directory.shown(Self.fileName)):\(number + 1): this is not a CA and its fingerprint. Restore the file")
            }
            byDirectory[String(first), default: []].append(words[1].uppercased())
        }
        if byDirectory.isEmpty { return nil }
    }

    /// The fingerprint of each certificate in a PEM text, as `openssl x509 -fingerprint -sha256` prints it.
    static func all(in pem: String) throws(CertificateError) -> [String] {
        try CertificateDescription.all(in: pem).map { certificate in
            certificate.sha256.map { ($0 < 16 ? "0" : "") + String($0, radix: 16, uppercase: true) }.joined(separator: ":")
        }
    }

    var file: SetupFile {
        let heading: String =
            "# The SHA-256 fingerprints of this set-up's CAs. Commit this file: it keeps a checkout without ca/ from making new CAs."
        let lines: [String] = byDirectory.sorted { $0.key < $1.key }.flatMap { directory, all in all.map { "\(directory) \($0)" } }
        return SetupFile(Self.fileName, ([heading] + lines).joined(separator: "\n"))
    }
}
