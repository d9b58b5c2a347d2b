public import Diagnostics
public import DocumentFiles
import RegularExpressions

/// Loads a YAML file of options once, together with the files that it refers to. Loading blocks on the disk.
///
///     let root = try OptionFile(path: "client.yml").root()
///     let options = try HTTPClientOptions(root)
///     try root.rejectUnknownKeys()
///     if let error = root.obstacle { throw error }
public final class OptionFile {
    public let path: String
    public private(set) var remarks: [Remark] = []
    /// The state of each file just before it was read, also of missing ones.
    public private(set) var stamps: [FileStamp] = []
    let environment: [String: String]
    let patterns: PatternBudget = PatternBudget()
    /// The texts of referenced files by file name, so that modules share one copy of a CA bundle.
    var texts: [String: String] = [:]
    var sectionsLeft = 100_000
    private let directory: String?
    private let snapshot: FileSnapshot?
    private var contents: [String: Result<[UInt8], ListProblem>] = [:]
    private var referencedBytes: Int = 0

    /// The size limit of the file, which also applies with its YAML aliases expanded.
    public static let maximumBytes = 4 << 20
    /// The size limit of all referenced files together.
    public static let maximumReferencedBytes = 32 << 20
    private static let maximumWarnings = 100

    /// Prepares to load the file at `path`. Nothing is read until `root` is called.
    ///
    /// - Parameters:
    ///   - directory: where relative paths in the file begin; nil for the working directory.
    ///   - environment: for `proxy_from_environment`.
    ///   - snapshot: the content to use for the files that it has. Other files are read from the disk.
    public init(path: String, directory: String? = nil, environment: [String: String] = [:], snapshot: FileSnapshot? = nil) {
        self.path = path
        self.directory = directory
        self.environment = environment
        self.snapshot = snapshot
    }

    /// The mapping at the top of the file.
    ///
    /// - Parameter text: stands in for the content, if given.
    public func root(text: String? = nil) throws(OptionError) -> OptionSection {
        let node: DocumentNode
        do throws(ListProblem) {
            let bytes = if let text { Array(text.utf8) } else { try ListFile.decoded(read(path, limit: Self.maximumBytes)) }
            let document = try YAMLReader.read(bytes, maximumBytes: Self.maximumBytes)
            if let second = document.second {
                warn(error(second, "a second document begins here, and only the first one counts"), as: .ineffective)
            }
            node = document.root
            if FilePurpose(node) == .targets { throw ListProblem(place: node.place, text: FilePurpose.targets.advice) }
        } catch {
            throw self.error(error.place, error.text)
        }
        return try OptionSection(node, name: "the file", file: self, isPrivate: false)
    }

    func content(of name: String) throws(ListProblem) -> [UInt8] {
        let path = directory.map { name.hasPrefix("/") ? name : "\($0)/\(name)" } ?? name
        if let known = contents[path] { return try known.get() }
        let result = Result { () throws(ListProblem) in try read(path, limit: Self.maximumReferencedBytes, used: referencedBytes) }
        contents[path] = result
        referencedBytes += try result.get().count
        return try result.get()
    }

    func error(_ place: TextPlace?, _ reason: String) -> OptionError {
        OptionError(
            location: Remark.Place(Redaction.invalidValue(path), line: place?.line ?? 0, column: place?.column ?? 0, hint: place?.hint),
            reason: reason)
    }

    public func warn(_ warning: OptionError, as level: Remark.Level = .advice) {
        let remark: Remark = Remark(level, at: warning.location, warning.reason)
        if remarks.count(where: { $0.level == level }) < Self.maximumWarnings, !remarks.contains(remark) { remarks.append(remark) }
    }

    /// Adds a file to `stamps` that the caller is about to read.
    public func depend(on path: String) { stamps.append(FileStamp(path: path)) }

    private func read(_ path: String, limit: Int, used: Int = 0) throws(ListProblem) -> [UInt8] {
        stamps.append(snapshot?.stamp(of: path) ?? FileStamp(path: path))
        do {
            if let bytes = try snapshot?.bytes(of: path, maximumBytes: limit, usedBytes: used) { return bytes }
            return try ListFile.bytes(path, maximumBytes: limit, usedBytes: used)
        } catch {
            // Drop the advice after the semicolon, because it is about target files.
            throw ListProblem(text: String(error.text.prefix { $0 != ";" }))
        }
    }
}

/// An error or warning about a file of options. It avoids quoting values, because any value may be a misplaced secret. An error in a CEL
/// condition can still quote up to 40 characters of an unknown name.
public struct OptionError: Error, Equatable, Sendable, CustomStringConvertible {
    public let location: Remark.Place
    public let reason: String
    /// Whether the only problem is that this machine cannot read a file which the options name.
    public internal(set) var isLocal: Bool = false

    public init(location: Remark.Place, reason: String) {
        self.location = location
        self.reason = reason
    }

    public var remark: Remark { Remark(.finding, at: location, reason) }
    public var description: String { remark.description }
}
