import ClusterRecovery
public import CommandParsing
import Glibc
import StatusDocuments

/// `quorum-exporter backup`.
public struct BackupCommand: ParsableCommand {
    public static let configuration = CommandConfiguration(
        commandName: "backup", abstract: "Writes a consistent copy of the cluster's data, from a running node.",
        discussion: "Run this on any node. 'quorum-exporter recover --from FILE' starts a cluster from the copy.")

    @Argument(help: "The file to write, or - for standard output. An earlier backup is replaced once the new one is complete.") var file:
        String
    @Flag(name: "stored", help: "Also works on a node that has had no leader since its start. The copy then has that node's whole log.")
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
        let node = try options.node()
        var request = node.request("/api/v1/backup" + (takesStored ? "?stored=true" : ""))
        request.responseLimit = BackupFile.maximumBytes
        let bytes = try Administration.body(HTTPFetch.all([request], within: limit.timeout)[0], of: node)
        let state: SavedState
        do {
            state = try BackupFile.decode(bytes)
        } catch {
            throw CommandFailure(description: "\(node.name): the response \(error)")
        }
        let written: String = "\(file == "-" ? "standard output" : file), \(Words.number(bytes.count)) bytes"
        let summary: String = TextColumns.lines(state.summary + [["written", written]]).joined(separator: "\n")
        if file == "-" {
            guard SystemCalls.write(bytes, to: STDOUT_FILENO) else {
                throw CommandFailure(description: "standard output cannot be written: \(SystemCalls.reason())")
            }
            _ = SystemCalls.write(summary + "\n", to: STDERR_FILENO)
        } else {
            try PrivateFiles.write(bytes, to: file, mode: 0o600)
            print(summary)
        }
    }

    /// The file is replaced by a rename, which must not hit a store, a link or a device.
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
