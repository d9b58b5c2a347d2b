import Diagnostics

/// The files that setup.yml names in place of a receiver, the heartbeat's URL or the web port's password, as in
/// `notify: [{file: secrets/pager.url}]`.
struct SecretFiles: Sendable {
    /// The content of each file, by path: a URL, a password, or receivers in Alertmanager's syntax.
    private(set) var contents: [String: YAMLValue] = [:]
    /// The paths of the missing files that `--check` skips.
    private(set) var skipped: [String] = []
    /// The lines of setup.yml that have a secret themselves.
    private(set) var linesWithSecrets: [Int] = []
    private(set) var directory: SetupDirectory = SetupDirectory(path: ".")

    /// An Alertmanager key that ends in one of these words holds a secret.
    private static let secretWords: [Substring] = ["url", "key", "token", "password", "secret", "secrets", "credentials"]

    init() {}

    init(namedIn document: YAMLValue, in directory: SetupDirectory) throws(SetupError) {
        self.directory = directory
        let audiences: [YAMLValue] = [document] + (document["owners"]?.items ?? [])
        let lists: [YAMLValue?] = audiences.flatMap { [$0["notify"], $0["warnings"]] } + [document["heartbeat"]]
        for item in lists.flatMap({ $0?.items ?? [] }) {
            if let name = item["file"] {
                try readReceivers(name, of: item)
            } else {
                linesWithSecrets += item.text == nil ? Self.secrets(in: item) : [item.line]
            }
        }
        linesWithSecrets += (lists + [document["alertmanager"]]).flatMap { SecretSearch.lines(in: $0 ?? .nothing, under: "") }
        // Search the raw text of setup.yml too, because a URL that was moved to a file may still be in a comment.
        let urls: [String] = contents.values.compactMap(\.text)
        let text: String = try directory.decodedText(SetupDescription.fileName) ?? ""
        for (index, line) in text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).enumerated() {
            let isSecret: Bool = urls.contains { url in line.split { " \"',[]#".contains($0) }.contains(url[...]) }
            if isSecret || Redaction.prose(String(line)) != line { linesWithSecrets.append(index + 1) }
        }
        linesWithSecrets = Set(linesWithSecrets + Self.secrets(in: document["alertmanager"] ?? .nothing)).sorted()
        // Read the password last, because one such as `admin` is also an ordinary word of setup.yml.
        if let item = document[WebPassword.key], let name = item["file"] { try readPassword(name, of: item) }
    }

    /// The content of the file that an item of setup.yml names, and the file's name in errors. Nil if the item names no file.
    func content(of item: YAMLValue) -> (value: YAMLValue, shown: String)? {
        item["file"]?.text.map { (contents[$0] ?? .nothing, directory.shown($0)) }
    }

    private mutating func readReceivers(_ value: YAMLValue, of item: YAMLValue) throws(SetupError) {
        guard let (name, text) = try read(value, of: item) else { return }
        // Take a single word literally, because a YAML parser would refuse or change some URLs.
        let words: [Substring] = text.split(whereSeparator: \.isWhitespace)
        let content: YAMLValue = words.count == 1 ? .text(String(words[0])) : try directory.yaml(name) ?? .nothing
        guard !content.isEmpty else {
            throw SetupError("\(directory.shown(name)) is empty; allowed: one URL, or receivers in Alertmanager's syntax")
        }
        contents[name] = content
    }

    private mutating func readPassword(_ value: YAMLValue, of item: YAMLValue) throws(SetupError) {
        guard let (name, text) = try read(value, of: item) else { return }
        // Prometheus trims a password file too.
        let password: String = text.replacing(/^\s+|\s+$/, with: "")
        guard !password.isEmpty else { throw SetupError("\(directory.shown(name)) is empty; allowed: a password") }
        contents[name] = .text(password)
    }

    /// Reads the file that an item names. Returns nil if the file is missing and `--check` skips it.
    private mutating func read(_ value: YAMLValue, of item: YAMLValue) throws(SetupError) -> (name: String, text: String)? {
        let place: String = "\(directory.shown(SetupDescription.fileName)):\(max(1, item.line))"
        // The error does not quote the value, because it may be the secret URL itself.
        guard item.entries.count == 1, let name = value.text, !name.hasPrefix("/"), Attachments.isPlain(name) else {
            throw SetupError("\(place): this names no file; allowed: only the key file, with a path below setup.yml's directory")
        }
        if let text = try directory.decodedText(name) { return (name, text) }
        guard directory.isOnlyChecked else {
            throw SetupError("\(place): \(directory.shown(name)) does not exist. Fetch it from where you keep this set-up's secrets")
        }
        if !skipped.contains(name) { skipped.append(name) }
        return nil
    }

    private static func secrets(in value: YAMLValue) -> [Int] {
        guard value.isMap else { return value.isList ? value.items.flatMap(secrets) : [] }
        return value.entries.flatMap { entry -> [Int] in
            guard let text = entry.value.items.first?.text else { return secrets(in: entry.value) }
            let isSecretKey: Bool = entry.key.split(separator: "_").last.map(secretWords.contains) ?? false
            let isPlainProxy: Bool = entry.key == "proxy_url" && !text.contains("@")
            return isSecretKey && !isPlainProxy ? [entry.value.line] : []
        }
    }
}
