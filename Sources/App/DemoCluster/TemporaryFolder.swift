import FoundationEssentials
import Glibc
import OperatorCommands
import SystemIO

/// A private temporary directory, which exists until `remove` is called.
struct TemporaryFolder {
    let path: String

    /// Creates the directory, with a random name.
    ///
    /// - Parameter parent: where to create the directory, usually `TMPDIR` or `/tmp`.
    /// - Throws: `DemoError.cannotMakeFolder`.
    init(in parent: String) throws(DemoError) {
        let pattern = parent + "/quorum-demo-XXXXXX"
        var template = pattern.utf8.map { CChar(bitPattern: $0) } + [0]
        guard unsafe mkdtemp(&template) != nil else {
            throw .cannotMakeFolder(pattern, reason: systemReason(errno))
        }
        path = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    /// Removes the directory with its contents.
    /// - Returns: an error message, or nil on success.
    func remove() -> String? {
        do {
            try FileManager.default.removeItem(atPath: path)
            return nil
        } catch {
            return "cannot remove \(path): \(error)"
        }
    }
}

/// The end of a log file.
enum LogTail {
    /// The last `count` lines of a file, each cut to 500 characters. Empty if the file cannot be read.
    static func lines(of path: String, count: Int = 5) -> [String] {
        guard let data = FileManager.default.contents(atPath: path) else { return [] }
        let end = String(decoding: data.suffix(16 << 10), as: UTF8.self)
        return end.split(separator: "\n").suffix(count).map { String($0.prefix(500)) }
    }
}
