import DocumentFiles

/// Collects the user's files to copy to one machine: the files that its settings name, and any files that those files name.
///
/// A relative path must name a file beside setup.yml. For an absolute path inside `destination`, a file of that name beside setup.yml is
/// copied if it exists. The machine must have its own copy of any other file that `init` does not generate.
struct Attachments {
    private let directory: SetupDirectory
    /// The directory on the machine that gets the files, such as `/etc/quorum-exporter`.
    private let destination: String
    /// The names of the files in `destination` that `init` generates.
    private let generated: [String]
    /// The set-up's own directories. Nothing may be copied from them, because they hold private keys.
    private let forbidden: [String]
    /// The files to copy, with paths relative to `destination`.
    private(set) var files: [SetupFile] = []
    /// The paths of the files that are not copied, so that the machine needs its own.
    private(set) var absent: [String] = []
    /// The missing files that `--check` skips, relative to `destination`.
    private(set) var skipped: [String] = []
    /// The paths of the `files` that are a secret as a whole, such as a `password_file`.
    private(set) var credentials: [String] = []

    init(in directory: SetupDirectory, to destination: String, generated: [String], machines: [Machine]) {
        self.directory = directory
        self.destination = destination
        self.generated = generated
        forbidden = Machine.reservedNames + machines.map(\.name)
    }

    /// Adds a file that a setting names to `files`, or records that it is absent or skipped.
    ///
    /// - Parameters:
    ///   - place: where the path is written, for errors.
    ///   - isCredential: whether the key that names the file says that it is a secret.
    /// - Returns: the path on the machine.
    mutating func add(_ path: String, at place: String, isCredential: Bool = false) throws(SetupError) -> String {
        let isRelative: Bool = !path.hasPrefix("/")
        guard isRelative || path.hasPrefix(destination + "/") else {
            absent.append(path)
            return path
        }
        let parts: [Substring] = path.dropFirst(isRelative ? 0 : destination.count).split(separator: "/").filter { $0 != "." }
        let name: String = parts.joined(separator: "/")
        guard Attachments.isPlain(name), let first = parts.first, !forbidden.contains(String(first)), !name.hasPrefix("installed.") else {
            throw SetupError(
                "\(place): \(path.quoted) cannot be copied to the machines; allowed: a file beside setup.yml, outside the directories "
                    + "that init writes, with a name of A-Z a-z 0-9 . _ -")
        }
        if generated.contains(name) {
            guard !directory.has(name) else { throw SetupError("\(place): init writes a file \(name) itself; give yours another name") }
        } else if let bytes = try directory.read(name) {
            if !files.contains(where: { $0.path == name }) { files.append(SetupFile(name, bytes: bytes)) }
            if isCredential { credentials.append(name) }
        } else if isRelative {
            try skip(name, at: place)
        } else {
            absent.append(path)
        }
        return destination + "/" + name
    }

    /// Adds the files that an already added file names with keys such as `ca_file`.
    ///
    /// - Parameter allowsRelative: whether the program that reads the file resolves relative paths against the file's directory.
    mutating func addFiles(namedIn path: String, allowsRelative: Bool) throws(SetupError) {
        guard let file = file(at: path) else { return }
        let base: String = file.path.lastIndex(of: "/").map { String(file.path[...$0]) } ?? ""
        let shown: String = directory.shown(file.path)
        let document: YAMLValue = try YAMLValue.read(file.bytes, path: shown)
        let secret: [YAMLValue] = Attachments.paths(in: document, besides: SecretSearch.publicFileKeys)
        for value in Attachments.paths(in: document) {
            guard let named = value.text, !named.isEmpty else { continue }
            guard named.hasPrefix("/") || allowsRelative else {
                throw SetupError("\(shown):\(value.line): the path is relative; for a file beside setup.yml, write \(destination)/NAME")
            }
            _ = try add(named.hasPrefix("/") ? named : base + named, at: "\(shown):\(value.line)", isCredential: secret.contains(value))
        }
    }

    /// The numbers of the lines with secrets, for each of the `files` that has any. An empty list means that the whole file is secret.
    var secrets: [String: [Int]] {
        files.reduce(into: [:]) { found, file in
            found[file.path] = credentials.contains(file.path) ? [] : SecretSearch.lines(in: file.bytes, readsKeys: true)
        }
    }

    func file(at path: String) -> SetupFile? { files.first { destination + "/" + $0.path == path } }

    /// Collects the file paths in a Prometheus-style YAML document: the values of `files` and of all `*_file` keys, except for `keys`.
    static func paths(in value: YAMLValue, besides keys: [String] = []) -> [YAMLValue] {
        guard value.isMap else { return value.isList ? value.items.flatMap { paths(in: $0, besides: keys) } : [] }
        return value.entries.filter { !keys.contains($0.key) }.flatMap {
            $0.key.hasSuffix("_file") || $0.key == "files" ? $0.value.items : paths(in: $0.value, besides: keys)
        }
    }

    /// Whether a path stays below its directory, and is no pattern.
    static func isPlain(_ path: String) -> Bool {
        !path.isEmpty && path.utf8.allSatisfy { $0 < 0x80 } && path.allSatisfy { $0.isLetter || $0.isNumber || "._-/".contains($0) }
            && !path.split(separator: "/").contains("..")
    }

    /// Lets `--check` skip a missing file, because a checkout lacks the files that git ignores. Still throws if git should have the file,
    /// or if the name looks like a typing error.
    private mutating func skip(_ name: String, at place: String) throws(SetupError) {
        let ignore: GitIgnore = try GitIgnore(in: directory)
        // Do not take a `.key` for a typing error, because its certificate may be committed under nearly the same name.
        let meant: String? = ignore.taken.filter { !GitIgnore.jobPaths.contains($0) }.first {
            NearestName.edits(from: name, to: $0) <= 2 && !name.hasSuffix(".key")
        }
        let isCommitted: Bool = ignore.lists(name) && directory.askGit([name]) != []
        guard directory.isOnlyChecked, meant == nil, !isCommitted else {
            let guess: String = meant.flatMap { directory.has($0) ? "; did you mean \($0)?" : nil } ?? ""
            throw SetupError("\(place): \(directory.shown(name)) does not exist" + guess)
        }
        skipped.append(name)
    }
}
