import DocumentFiles
import Glibc

/// `resolv.conf`, `hosts` and `nsswitch.conf`, parsed once for each change.
struct ResolverFiles {
    private(set) var configuration = ResolverConfiguration()
    private(set) var hosts = HostsFile()
    /// The sources of host names in `nsswitch.conf`, in order.
    private(set) var services: [String] = []
    /// Why the files could not be read yet. Lookups fail meanwhile, because a name that exists could otherwise seem to be missing.
    private(set) var error: String?
    private let settings: ResolverSettings
    private var stamps: [FileStamp] = []

    init(_ settings: ResolverSettings) {
        self.settings = settings
        _ = reload()
    }

    /// Whether `nsswitch.conf` puts DNS before the hosts file.
    var prefersDNS: Bool { services.first { $0 == "dns" || $0 == "files" } == "dns" }

    /// Reads the files again if any has changed. A file that is missing or not permitted counts as empty. If reading fails in another way,
    /// the last good content is kept.
    /// - Returns: whether new content was loaded.
    mutating func reload() -> Bool {
        let paths = ["resolv.conf", "hosts", "nsswitch.conf"].map { settings.directory + "/" + $0 }
        let current = paths.map(FileStamp.init(path:))
        guard current != stamps else { return false }
        var texts: [[UInt8]] = []
        for path in paths {
            do {
                var status = stat()
                let isReadable = unsafe access(path, R_OK) == 0 && stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
                texts.append(isReadable ? try ListFile.bytes(path, maximumBytes: ListFile.maximumBytes) : [])
            } catch {
                if stamps.isEmpty { self.error = "the DNS resolver's file \(path) \(error.text)" }
                return false
            }
        }
        stamps = current
        error = nil
        services = []
        configuration =
            settings.server.map { ResolverConfiguration(Array("nameserver \($0)".utf8)) }
            ?? ResolverConfiguration(texts[0] + ResolverFiles.environment.utf8, hostname: ResolverFiles.hostname)
        hosts = HostsFile(texts[1])
        ResolverFiles.forEachLine(of: texts[2]) { database, sources in
            // Skip the words that are parts of actions, such as `[NOTFOUND=return]`.
            if database == "hosts:" { services = sources.filter { !$0.contains(where: "[=]".contains) } }
        }
        return true
    }

    /// Calls `body` with the first word and the remaining words of each line, without comments.
    static func forEachLine(of text: [UInt8], _ body: (String, [String]) -> Void) {
        for line in text.split(separator: UInt8(ascii: "\n")) {
            let content = line.prefix { $0 != UInt8(ascii: "#") && $0 != UInt8(ascii: ";") }
            let words = content.split { $0 <= UInt8(ascii: " ") }.map { String(decoding: $0, as: UTF8.self) }
            if let first = words.first { body(first, Array(words.dropFirst())) }
        }
    }

    /// The environment variables that override `resolv.conf`, written as lines of that file.
    private static var environment: String {
        var lines = ""
        for (variable, keyword) in [("LOCALDOMAIN", "search"), ("RES_OPTIONS", "options")] {
            if let value = unsafe getenv(variable) { lines += "\n\(keyword) \(unsafe String(cString: value))" }
        }
        return lines
    }

    private static var hostname: String {
        var name = [CChar](repeating: 0, count: 256)
        unsafe gethostname(&name, name.count)
        return String(decoding: name.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
    }
}
