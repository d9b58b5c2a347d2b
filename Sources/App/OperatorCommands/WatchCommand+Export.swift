import ClusterHealth
import CommandParsing
import DocumentFiles
import Foundation
import Glibc
import RaftCore
import StatusDocuments
import SystemIO
import WatchList
import WireFormat

extension WatchCommand {
    /// `watch export`.
    struct Export: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Prints the active target list as a target file.",
            discussion: """
                It needs no quorum, and reads the store if the node does not run. Targets from Prometheus are left out. The list can \
                hold tokens, so the web port does not serve it. Exits with 1 when there is no list.
                """)

        @Option(help: ArgumentHelp("Replaces this file instead of printing, and keeps its owner and mode.", valueName: "file"))
        var output: String?
        @Option(help: ArgumentHelp("Takes the list from a backup; - is standard input.", valueName: "file")) var backup: String?
        @Flag(name: "json", help: "Writes JSON, as for an --output that ends in .json.") var isJSON: Bool = false
        @Flag(name: "if-any", help: "Writes nothing, and exits with 0, if there is no list yet.") var isOptional: Bool = false
        @OptionGroup var options: NodeOptions
        @OptionGroup var limit: TimeLimit

        func validate() throws {
            if backup != nil, options.isGiven { throw ValidationError("--backup and a node are two sources of the list; give one") }
            if output == "" { throw ValidationError("--output is empty") }
        }

        func run() throws {
            do {
                try export()
            } catch let missing as NoTargetList {
                guard isOptional else { throw CommandFailure(description: missing.description) }
            }
        }

        private func export() throws {
            let (state, settings): (SavedState, ListSettingsDocument?) = try source()
            guard state.view.targetSet.list != nil else {
                throw NoTargetList(description: "\(backup == nil ? "this node" : "this backup") knows no target list")
            }
            let targets: [Target] = state.view.targetSet.listedTargets
            let modules: ListModules = settings?.listModules ?? ListModules(evidentFrom: targets)
            let export: ListExport = ListExport(targets, modules: modules, replacing: try replacedFile())
            if let label = export.lostLabel, let output {
                throw CommandFailure(
                    description: "\(output.printable) is not replaced, because it would lose a secret: the cluster has only a mask for the "
                        + "label \(label.quoted), and no value in the file fits that mask. Export to another file, and compare both")
            }
            for label in export.maskedLabels {
                WatchCommand.warn("the label \(label.quoted) has xxxxx in place of a secret, because the cluster stores only that mask")
            }
            if let name = export.inexact.first {
                WatchCommand.warn(
                    "a file cannot describe \(export.inexact.count) of the targets exactly, such as \(name). "
                        + "To make this file the active list, run 'quorum-exporter watch apply' with it")
            }
            let text: String = isJSON || output?.lowercased().hasSuffix(".json") == true ? export.json : export.yaml
            guard let output, output != "-" else {
                if SystemCalls.write(text, to: STDOUT_FILENO) { return }
                throw CommandFailure(description: "standard output cannot be written: \(systemReason(errno))")
            }
            try PrivateFiles.replace(output, by: Array(text.utf8))
            print("\(output.printable) has \(Words.number(targets.count)) target\(targets.count == 1 ? "" : "s")")
            func resolved(_ path: String) -> String { URL(filePath: path).resolvingSymlinksInPath().path }
            if settings?.files?.map(resolved) == [resolved(output)] { try awaitAcceptance(after: state) }
        }

        private func replacedFile() throws(CommandFailure) -> ReplacedFile {
            // `PrivateFiles.replace` refuses what is no regular file.
            var status: stat = stat()
            guard let output, output != "-", unsafe stat(output, &status) == 0, status.st_mode & S_IFMT == S_IFREG else {
                return ReplacedFile()
            }
            do throws(ListProblem) {
                let bytes: [UInt8] = try ListFile.bytes(output)
                // A file in a broken encoding is replaced like any other broken file.
                let decoded: Result<[UInt8], any Error> = Result { try ListFile.decoded(bytes) }
                guard case .success(let text) = decoded else { return ReplacedFile(bytes, isJSON: false) }
                return ReplacedFile(text, isJSON: output.lowercased().hasSuffix(".json"))
            } catch {
                throw CommandFailure(description: "\(output.printable) is not replaced: \(error.text)")
            }
        }

        /// Reads the data from the backup, the running node or its store.
        /// Only a running node also supplies its settings, such as its modules.
        private func source() throws -> (SavedState, ListSettingsDocument?) {
            do {
                if let backup { return (try SavedState(backup: backup), nil) }
                let node: AskedNode = try options.node()
                if let state = try SavedState(of: node, within: limit.timeout) {
                    let outcome: HTTPOutcome = HTTPFetch.all([node.request("/api/v1/targets/settings")], within: limit.timeout)[0]
                    return (state, DocumentReader.document(ListSettingsDocument.self, outcome))
                }
                guard let path = options.storage(), let state = try SavedState(storagePath: path) else {
                    throw CommandFailure(description: node.explanation(of: systemReason(ENOENT)))
                }
                WatchCommand.warn("the node does not run, so this list is from its store, which is \(state.age)")
                if !node.hint.isEmpty { WatchCommand.warn(node.hint) }
                return (state, nil)
            } catch let error as RecoveryError {
                let text: String = "\(backup ?? options.storage() ?? options.socketPath()): \(error)"
                if error == .neverJoined { throw NoTargetList(description: text) }
                throw CommandFailure(description: text)
            }
        }

        /// Waits until the node has read the exported file, and the cluster has accepted it. Only warns if the wait times out or the node
        /// is gone. With `--watch.protect`, an edit replaces the list only if the file matched the active list before. If the user edited
        /// the file too early, the node would never see it match.
        private func awaitAcceptance(after first: SavedState) throws {
            let deadline: Double = SystemCalls.monotonicSeconds() + limit.timeout
            var state: SavedState? = first
            while let known = state, SystemCalls.monotonicSeconds() < deadline {
                let targetSet: TargetSet = known.view.targetSet
                let accepted: ListDigest? = known.memberID.flatMap { targetSet.files[$0] }
                if let active = targetSet.list?.digest, accepted?.differs(from: active) == false, try !isHeld() { return }
                usleep(500_000)
                state = try SavedState(of: try options.node(), within: limit.timeout)
            }
            WatchCommand.warn("the cluster has not accepted the file yet, so an edit may be held. 'quorum-exporter status' says why")
        }

        /// Whether the node still holds back the file's former content. After the template, the cluster's data do not show that.
        private func isHeld() throws -> Bool {
            let outcome: HTTPOutcome = HTTPFetch.all([try options.node().request("/api/v1/status")], within: limit.timeout)[0]
            return DocumentReader.document(StatusDocument.self, outcome)?.targetListHeld != nil
        }
    }
}
