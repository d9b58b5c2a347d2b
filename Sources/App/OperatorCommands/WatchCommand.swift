import ClusterHealth
public import CommandParsing
import Diagnostics
import DocumentFiles
import FoundationEssentials
import Glibc
import JSONText
import StatusDocuments
import WatchList

/// `quorum-exporter watch …`.
public struct WatchCommand: ParsableCommand {
    public static let configuration = CommandConfiguration(
        commandName: "watch", abstract: "Lists the targets that the members probe, and changes the list.",
        discussion: "A target needs nothing installed: the members probe it and agree on its state. Run this on any node.",
        subcommands: [List.self, Show.self, Uptime.self, Export.self, Apply.self, DropSource.self],
        defaultSubcommand: List.self)

    public init() {}
}

extension WatchCommand {
    /// `watch list`.
    public struct List: ParsableCommand {
        public static let configuration = CommandConfiguration(abstract: "Lists the targets and their states, worst first.")

        @Option(help: ArgumentHelp("Only those in this state: down, unknown, flapping, warning, maintenance or up.", valueName: "state"))
        var state: String?
        @Option(help: ArgumentHelp("Only those whose name, address or labels contain these words.", valueName: "text"))
        var search: String?
        @Option(help: ArgumentHelp("Only those with this label. Can be repeated.", valueName: "name=value"))
        var label: [String] = []
        @Option(help: ArgumentHelp("Counts the targets for each value of a label, such as rack.", valueName: "label"))
        var group: String?
        @Option(help: ArgumentHelp("The most to list.", valueName: "number")) var limit = 100
        @OptionGroup var source: DocumentSource
        @OptionGroup var output: OutputOptions

        /// Enough of a `TargetsDocument` to tell it from another program's response. Decoding all targets would take ten times as long.
        private struct Outline: Decodable {
            let total: Int
            let stale: Bool
            let blind: Bool
        }

        public init() {}

        public func validate() throws {
            _ = try label.map(WatchCommand.label)
            for name in state?.split(separator: ",").map(String.init) ?? [] where !TargetsDocument.stateFilters.contains(name) {
                throw ValidationError(
                    "--state: \"\(name.printable)\" is not one of \(TargetsDocument.stateFilters.joined(separator: ", "))")
            }
        }

        public func run() throws {
            guard !output.isJSON else { return print(OutputOptions.json(encoded: try source.body(path, of: Outline.self))) }
            let found = try source.get(TargetsDocument.self, path)
            let text = TargetsText(
                colour: .standard(ProcessInfo.processInfo.environment), nowMilliseconds: try source.wallMilliseconds())
            for line in text.list(found) { print(line) }
        }

        var path: String {
            get throws {
                let labels = try label.map { (name: "label", value: Optional(try WatchCommand.label($0))) }
                return "/api/v1/targets"
                    + Administration.query([("state", state), ("search", search), ("group", group), ("limit", "\(limit)")] + labels)
            }
        }
    }

    /// `watch apply`.
    public struct Apply: ParsableCommand {
        public static let configuration = CommandConfiguration(
            abstract: "Replaces the active target list.",
            discussion: """
                The files have the format of Prometheus's file_sd_configs, in YAML or JSON. This command reads them, so the nodes do not \
                need them. If the new list differs from a node's --watch.file, an edit of that file adds its new targets. The \
                rest of the edit is held until the files are equal on all nodes that have them, which must be at least two.
                """)

        @Argument(help: "The files with the whole list. Patterns such as 'racks/*.yml' are allowed. MODULE=FILE sets a default module.")
        var files: [String]
        @Flag(name: "dry-run", help: "Only says what would be added, removed, changed and lost.") var isDryRun = false
        @Flag(name: "empty", help: "Allows an empty list, which removes all targets.") var allowsEmpty = false
        @OptionGroup var options: NodeOptions
        @Option(help: ArgumentHelp("How long to wait for the outcome.", valueName: "seconds")) var timeout: Double = 150
        @OptionGroup var output: OutputOptions

        private static let secondsBetweenLines: Double = 10
        /// The timeout for the first request, which costs the node no work. It is short, so that a hung node is noticed soon.
        private static let firstResponseSeconds: Double = 30

        public init() {}

        public func validate() throws { try TimeLimit.check(timeout, atMost: 150) }

        public func run() throws {
            let settings = Result { try listSettings() }
            // Report errors in the files first, even if no node responds.
            // In that case assume a module file, so that any module name is valid.
            let modules: ListModules = if case .success(let known) = settings { known.listModules } else { .allInFile }
            let (list, warnings) = try WatchCommand.read(files, allowsEmpty: allowsEmpty, modules: modules)
            _ = try settings.get()
            for warning in warnings { WatchCommand.warn(warning) }
            let body = try JSONText.encode(list)
            let node = try options.node()
            guard !isDryRun else {
                let request: HTTPRequest = node.request("/api/v1/targets?dry-run=true", method: "POST", body: body)
                let outcome: HTTPOutcome = response(to: request, while: "the node compares the lists")
                let changes: TargetChangesDocument = try Administration.document(TargetChangesDocument.self, outcome, of: node)
                for warning in changes.allWarnings { WatchCommand.warn(warning) }
                return try output.write(ApplyResult(predicted: changes), or: changes.lines)
            }
            let applied = response(to: node.request("/api/v1/targets", method: "POST", body: body), while: "the cluster stores the list")
            let line: String = try Administration.line(applied, of: node)
            let done: OutcomeDocument = try Administration.document(OutcomeDocument.self, applied, of: node)
            for warning in done.changes?.allWarnings ?? [] { WatchCommand.warn(warning) }
            let summary: [String] = done.changes.flatMap { $0.isEmpty ? nil : [$0.words] } ?? []
            let isUnchanged: Bool = done.index == nil && summary.isEmpty
            try output.write(ApplyResult(done), or: isUnchanged ? [done.changes?.words ?? line] : summary + [line])
        }

        /// Sends the request, and prints progress lines to standard error while waiting for the response.
        private func response(to request: HTTPRequest, while activity: String) -> HTTPOutcome {
            let start: Double = SystemCalls.monotonicSeconds()
            var next: Double = Self.secondsBetweenLines
            return HTTPFetch.all([request], within: timeout) {
                guard SystemCalls.monotonicSeconds() - start >= next, next < timeout else { return false }
                WatchCommand.tell("waiting while \(activity): \(Int(next)) s of at most \(Int(timeout)) s")
                next += Self.secondsBetweenLines
                return false
            }[0]
        }

        /// Fetches the node's settings for target lists.
        private func listSettings() throws -> ListSettingsDocument {
            let node = try options.node()
            let outcome = HTTPFetch.all([node.request("/api/v1/targets/settings")], within: min(timeout, Self.firstResponseSeconds))[0]
            return try Administration.document(ListSettingsDocument.self, outcome, of: node)
        }
    }

    /// Reads the whole list.
    ///
    /// - Throws: `CommandFailure` with a line for each error.
    static func read(_ files: [String], allowsEmpty: Bool, modules: ListModules = .builtIn) throws(CommandFailure) -> (
        list: TargetListDocument, warnings: [String]
    ) {
        // Refuse a missing file, because its targets would otherwise be removed from the list.
        for file in files where !file.contains(where: "*?[".contains) && WatchFiles(patterns: [file]).paths().isEmpty {
            throw CommandFailure(description: "\(file): there is no such file")
        }
        let loaded: LoadedTargets
        do throws(WatchListErrors) {
            loaded = try WatchFiles(patterns: files, modules: modules).read()
        } catch {
            throw CommandFailure(description: error.description)
        }
        guard allowsEmpty || !loaded.list.targets.isEmpty else {
            throw CommandFailure(
                description: "\(files.joined(separator: ", ")): the list is empty. --empty removes all targets")
        }
        // The script `recover` for Kubernetes looks for these words.
        let template: [String] = loaded.isOnlyTemplate ? ["the list is only a template, and has none of your targets"] : []
        return (TargetListDocument(loaded.list), template + loaded.warnings + loaded.guesses.map(\.description))
    }

    static func warn(_ line: String) { tell("warning: " + line) }

    private static func tell(_ line: String) {
        let bytes = Array("\(line.printable)\n".utf8)
        _ = unsafe bytes.withUnsafeBytes { unsafe write(STDERR_FILENO, $0.baseAddress, $0.count) }
    }

    /// Converts the `name=value` of `--label` to the API's `name:value`.
    static func label(_ text: String) throws(ValidationError) -> String {
        guard let mark = text.firstIndex(of: "="), mark != text.startIndex else {
            throw ValidationError("--label: \"\(text.printable)\" is not name=value, such as rack=r7")
        }
        return "\(text[..<mark]):\(String(text[text.index(after: mark)...]).unquoted)"
    }
}

extension ListSettingsDocument {
    var listModules: ListModules { hasModuleFile ? modules.map { ListModules(definedInFile: $0) } ?? .allInFile : .builtIn }
}

extension TargetListDocument {
    fileprivate init(_ list: TargetList) {
        self.init(
            targets: list.targets.map { target in
                var listed = ListedTargetDocument(
                    name: target.name, address: target.address, probe: target.probe.label,
                    labels: LabelsDocument(target.labels.map { ($0.name, $0.value) }))
                if !target.module.isEmpty { listed.module = target.module }
                if !target.hostname.isEmpty { listed.hostname = target.hostname }
                if target.intervalMilliseconds > 0 { listed.intervalMilliseconds = target.intervalMilliseconds }
                if target.timeoutMilliseconds > 0 { listed.timeoutMilliseconds = target.timeoutMilliseconds }
                return listed
            })
    }
}
