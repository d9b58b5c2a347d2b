public import CommandParsing
import Glibc
import StatusDocuments
import SystemIO
import WireFormat

/// `quorum-exporter backup`.
public struct BackupCommand: ParsableCommand {
    public static let configuration = CommandConfiguration(
        commandName: "backup", abstract: "Writes a consistent copy of the cluster's data.",
        discussion: "Run this on any node. If that node is stopped, add --stored. "
            + "'quorum-exporter recover --from FILE' starts a cluster from the copy.")

    @Argument(help: "The file to write, or - for standard output. An earlier backup is replaced once the new one is complete.") var file:
        String
    @Flag(
        name: "stored",
        help: "Also works on a node that is stopped, or has had no leader since its start. The copy then has that node's whole log.")
    var takesStored: Bool = false
    @OptionGroup var options: NodeOptions
    @OptionGroup var limit: TimeLimit

    public init() {}

    public func validate() throws {
        if file == "-", isatty(STDOUT_FILENO) == 1 {
            throw ValidationError(
                "standard output is a terminal, which would damage the backup. Redirect it, and run kubectl without --tty")
        }
    }

    public func run() throws {
        guard file == "-" || mayReplace else { throw CommandFailure(description: "\(file) exists already, and is no backup") }
        let (bytes, state): ([UInt8], SavedState) = try copy(of: try options.node())
        let written: String = "\(file == "-" ? "standard output" : file), \(Words.number(bytes.count)) bytes"
        let summary: String = TextColumns.lines(state.summary + [["written", written]]).joined(separator: "\n")
        if file == "-" {
            guard SystemCalls.write(bytes, to: STDOUT_FILENO) else {
                throw CommandFailure(description: "standard output cannot be written: \(systemReason(errno))")
            }
            _ = SystemCalls.write(summary + "\n", to: STDERR_FILENO)
        } else {
            try PrivateFiles.write(bytes, to: file, mode: 0o600)
            print(summary)
        }
    }

    private func copy(of node: AskedNode) throws -> (bytes: [UInt8], state: SavedState) {
        var request: HTTPRequest = node.request("/api/v1/backup" + (takesStored ? "?stored=true" : ""))
        request.responseLimit = BackupFile.maximumBytes
        let outcome: HTTPOutcome = HTTPFetch.all([request], within: limit.timeout)[0]
        if takesStored, outcome.foundNoListener, let state = try readStore() {
            WatchCommand.warn("the node does not run, so this copy is from its store")
            if !node.hint.isEmpty { WatchCommand.warn(node.hint) }
            return (BackupFile.encode(state), state)
        }
        if !takesStored, outcome.foundNoListener, options.storage() != nil, case .failed(let reason) = outcome {
            throw CommandFailure(description: node.explanation(of: reason) + "\nTo back up a stopped node, add --stored.")
        }
        let bytes: [UInt8] = try Administration.body(outcome, of: node)
        do {
            return (bytes, try BackupFile.decode(bytes))
        } catch {
            throw CommandFailure(description: "\(node.name): the response \(error)")
        }
    }

    /// Reads the store of a stopped node. Returns nil if there is no store, or if only a socket was given.
    private func readStore() throws -> SavedState? {
        guard let path = options.storage() else { return nil }
        do {
            return try SavedState(storagePath: path)
        } catch let error as RecoveryError {
            throw CommandFailure(description: "\(path): \(error)")
        }
    }

    /// Whether `file` is missing, empty or an earlier backup. The rename that replaces it must not hit a store, a link or a device.
    private var mayReplace: Bool {
        var found = stat()
        guard unsafe lstat(file, &found) == 0 else { return true }
        guard found.st_mode & S_IFMT == S_IFREG else { return false }
        let descriptor = unsafe open(file, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { return false }
        defer { close(descriptor) }
        var head = [UInt8](repeating: 0, count: BackupFile.signature.utf8.count)
        return unsafe read(descriptor, &head, head.count) == 0 || head.elementsEqual(BackupFile.signature.utf8)
    }
}
