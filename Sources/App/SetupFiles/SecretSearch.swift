import ClusterHealth
import Diagnostics
import DocumentFiles

/// Finds secrets in the user's own files, such as the module file.
enum SecretSearch {
    /// The keys that name a file without secrets. Any other key that names a file names a credential.
    static let publicFileKeys: [String] = ["ca_file", "cert_file", "client_ca_file", "username_file", "body_file", "chat_id_file"]

    /// The YAML keys whose values are mappings with user-chosen names, such as HTTP headers.
    private static let headerKeys: [String] = ["headers", "http_headers", "metadata", "proxy_connect_header", "endpoint_params"]

    /// The sorted numbers of the lines that contain a private key or a URL's credentials. Nil if there are none.
    ///
    /// - Parameter readsKeys: whether the values of YAML keys such as `password` count too.
    static func lines(in bytes: [UInt8], readsKeys: Bool) -> [Int]? {
        var found: Set<Int> = []
        // Without its zero bytes, a file that was saved as UTF-16 shows its secrets too.
        for (index, part) in bytes.filter({ $0 != 0 }).split(separator: 0x0A, omittingEmptySubsequences: false).enumerated() {
            let line: String = String(decoding: part, as: UTF8.self)
            let isKey: Bool = part.contains(UInt8(ascii: "-")) && line.contains("PRIVATE KEY-----")
            if isKey || Redaction.prose(line) != line { found.insert(index + 1) }
        }
        if readsKeys, case .success(let document) = Result(catching: { try YAMLValue.read(bytes, path: "") }) {
            found.formUnion(lines(in: document, under: ""))
        }
        return found.isEmpty ? nil : found.sorted()
    }

    /// Like `lines(in:readsKeys:)` for a target file. An address also counts if its path has a key, unless `member` publishes it anyway.
    static func lines(inTargetList bytes: [UInt8]) -> [Int]? {
        var found: Set<Int> = Set(lines(in: bytes, readsKeys: false) ?? [])
        if case .success(let document) = Result(catching: { try YAMLValue.read(bytes, path: "") }) {
            for group in document.items {
                let entries: [YAMLValue] = (group["targets"]?.items ?? []).filter { $0.text != group["labels"]?["member"]?.text }
                found.formUnion(entries.filter { $0.text.map(Redaction.address) != $0.text }.map(\.line))
                found.formUnion((group["labels"]?.entries ?? []).filter(isSecret(label:)).map(\.value.line))
            }
        }
        return found.isEmpty ? nil : found.sorted()
    }

    static func lines(in value: YAMLValue, under parent: String) -> [Int] {
        guard value.isMap else { return value.isList ? value.items.flatMap { lines(in: $0, under: parent) } : [] }
        return value.entries.filter { $0.key != "labels" }.flatMap { entry -> [Int] in
            isSecret(entry, under: parent) ? [entry.value.line] : lines(in: entry.value, under: entry.key)
        }
    }

    private static func isSecret(_ entry: YAMLValue.Entry, under parent: String) -> Bool {
        guard let text = (entry.value["values"] ?? entry.value).items.first?.text, !text.isEmpty else { return false }
        if headerKeys.contains(parent) { return Redaction.suggestsSecret(name: entry.key) }
        if ["body", "send"].contains(entry.key) { return hasSecret(body: text) }
        return parent == "basic_auth_users" || ["credentials", "secrets"].contains(entry.key) || Redaction.isSecret(name: entry.key)
    }

    /// Whether a target's label has headers or a body with a secret.
    private static func isSecret(label: YAMLValue.Entry) -> Bool {
        guard let check = Target.Check(rawValue: label.key), check.isSecret, let text = label.value.text else { return false }
        guard Redaction.check(text) == text else { return true }
        guard check == .headers else { return hasSecret(body: text) }
        let names: [String] = text.split(whereSeparator: \.isNewline).map { line in String(line.prefix { $0 != ":" }) }
        return names.contains(where: Redaction.suggestsSecret(name:))
    }

    /// Looks for a secret's name followed by a value, as in `{"password": "…"}` and Redis's `AUTH …`. FTP's `AUTH TLS` only starts TLS.
    private static func hasSecret(body: String) -> Bool {
        let words: [String] = body.split { !$0.isLetter && !$0.isNumber && $0 != "_" }.map { String($0) }
        return zip(words, words.dropFirst()).contains { Redaction.isSecret(name: $0) && $1 != "TLS" }
    }
}
