import ClusterHealth
public import CommandParsing
import EventRecord
import Glibc
import LogStorage
import RaftCore
import StatusDocuments
import WireFormat

/// `quorum-exporter recover`.
public struct RecoverCommand: ParsableCommand {
    public static let configuration = CommandConfiguration(
        commandName: "recover", abstract: "Turns a stopped node, or a backup, into a cluster with one voter.",
        discussion: """
            Use it on one machine, and only when a majority of the voters is lost for good. First check their storage paths, and that \
            their disks are mounted. Targets, maintenance, counters and history are kept. \
            It shows the data and asks before it changes anything, and it keeps the old store.
            """)

    @Option(name: "storage.path", help: ArgumentHelp("The stopped node's storage path.", valueName: "directory"))
    var storagePath: String
    @Option(
        name: "from",
        help: ArgumentHelp("Takes the data from a backup instead of the store; - is standard input.", valueName: "file"))
    var backup: String?
    @Option(
        name: "cluster.member",
        help: ArgumentHelp(
            "The former member that this machine becomes. Default: the member that wrote the store. Without a store, the member that "
                + "wrote the backup.", valueName: "name"))
    var memberName: String?
    @Option(
        name: "cluster.advertise-address",
        help: ArgumentHelp("Where the others dial this machine. Default: the member's former address.", valueName: "host:port"))
    var address: String?
    @Flag(name: "yes", help: "Does not ask.") var isConfirmed = false
    @Flag(
        name: "inspect",
        help: "Recovers nothing, and only describes the store. The field 'state' is intact, missing, empty, damaged or unreadable.")
    var isInspection: Bool = false

    public init() {}

    public func validate() throws {
        if storagePath.isEmpty { throw ValidationError("--storage.path is empty") }
        if isInspection, backup != nil || memberName != nil || address != nil || isConfirmed {
            throw ValidationError("--inspect takes only --storage.path")
        }
        if backup == "-", !isConfirmed { throw ValidationError("--from - needs --yes, because the backup takes standard input") }
        if let address { try checkAddress(address) }
    }

    public func run() throws {
        guard !isInspection else {
            for line in TextColumns.lines(StoreInspection(storagePath: storagePath).rows) { print(line) }
            return
        }
        do {
            try recover()
        } catch LogStorageError.locked {
            throw CommandFailure(description: "\(storagePath): in use by another process. Stop the node first")
        } catch let error as RecoveryError {
            throw CommandFailure(description: "\(backup == "-" ? "standard input" : backup ?? storagePath): \(error)")
        }
    }

    private func recover() throws {
        let restored = try backup.map { try SavedState(backup: $0) }
        let noStore = CommandFailure(
            description: "\(storagePath): there is no store. Check the path, and that its disk is mounted. If the store is gone, "
                + "--from FILE recovers from a backup")
        guard unsafe restored != nil || access(storagePath, F_OK) == 0 || errno != ENOENT else { throw noStore }
        let store = try StoppedStore(path: storagePath)
        guard let state = try restored ?? SavedState(in: store) else { throw noStore }
        let old = restored == nil ? nil : Self.replaced(in: store)
        let name = memberName ?? old?.member ?? state.memberName
        let members = state.view.membership?.members ?? []
        let others = Words.list(members.map(\.name).filter { $0 != name }.sorted()).printable
        guard let member = members.first(where: { $0.name == name }) else {
            throw CommandFailure(description: "\(name.printable) is not a member in this data. --cluster.member selects one of \(others)")
        }
        let address = address ?? member.address
        try confirm(
            TextColumns.lines(state.summary + (old.map { [["replaces", $0.text.printable]] } ?? [])) + [
                "", "\(name) at \(address) becomes the only voter of a cluster with a new identity.".printable,
                "If that address has changed, give the new one with --cluster.advertise-address.",
                "The latest commits may be lost, if they are not in this copy.",
                "Former members\(members.count > 1 ? " (\(others))" : "") must stay off until their storage paths are empty.",
            ])
        let clusterID = ClusterID(high: .random(in: 1 ... .max), low: .random(in: 1 ... .max))
        let snapshot = state.snapshot(for: member, at: address, clusterID: clusterID, isFromBackup: restored != nil)
        let kept = try store.replace(with: snapshot, cluster: state.clusterName, member: member)
        print("\nRecovered, with the identity \(clusterID)." + (kept.map { " The old store is in \($0)." } ?? ""))
        print("Start \(name). Then start the others with an empty storage path and --cluster.join \(address)".printable)
        print("Without TLS between the members, give each of them its vote: quorum-exporter members promote NAME")
        print("If you used 'init', the nodes need no further flag and no promotion.")
        if let problem = recordRecovery(of: name, in: store) { print("The record of events lacks this recovery: \(problem)".printable) }
    }

    /// Adds an event about the recovery to the node's event record.
    ///
    /// - Returns: why the event could not be added to the node's record, or nil on success.
    private func recordRecovery(of name: String, in store: StoppedStore) -> String? {
        // The node's retention and size limit are not known here, so use limits that delete nothing.
        var record: RecordFile = RecordFile(directory: storagePath, retentionMilliseconds: .max, maximumBytes: .max, node: name)
        defer { record.close() }
        // Set the file's owner before SQLite opens it, because SQLite gives its journals the same owner.
        let created: Int32 = unsafe open(record.path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        if created >= 0 {
            close(created)
            do { try store.giveToOwner(record.path) } catch { return "\(error)" }
        }
        // Root must not write through a link that the node's user has made.
        var found: stat = stat()
        if unsafe lstat(record.path, &found) == 0, found.st_mode & S_IFMT != S_IFREG { return "\(record.path) is not a regular file" }
        let now: Int64 = SystemCalls.wallMilliseconds()
        let user: String = Administration.user ?? "an unnamed user"
        let summary: String = "recovered as the only voter by \(user), from \(backup == nil ? "its store" : "a backup")"
        record.write(EventRow.rows(of: [RecordedEvent(.command, of: [name], summary, fields: ["user": user], at: now)]), now: now)
        return record.problem
    }

    private func confirm(_ lines: [String]) throws {
        // Write without buffering, so that the question is visible behind a pipe too.
        _ = SystemCalls.write(lines.joined(separator: "\n") + (isConfirmed ? "\n" : "\n\nRecover? [y/N] "), to: STDOUT_FILENO)
        guard isConfirmed || ["y", "yes"].contains(readLine()?.lowercased()) else {
            throw CommandFailure(description: "not confirmed, so nothing has changed. --yes recovers without asking")
        }
    }

    /// Describes the store that a backup replaces, because the store may be newer. Nil when there is none.
    private static func replaced(in store: StoppedStore) -> (member: String?, text: String)? {
        // A store without data still names its member.
        var member: String?
        do {
            guard let old = try store.read() else { return nil }
            member = old.member
            let state = try SavedState(clusterName: old.cluster, memberName: old.member, stored: old.state)
            return (member, "the store of \(old.member) in \(old.cluster): \(state.age)")
        } catch let error as RecoveryError where error == .neverJoined {
            return (member, "an empty store")
        } catch {
            return (member, "an unusable store (\(error))")
        }
    }
}
