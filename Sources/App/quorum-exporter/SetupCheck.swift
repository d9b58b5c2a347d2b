import CommandParsing
import ExporterConfiguration
import ExporterNode
import Findings
import SetupFiles
import StatusDocuments

/// `quorum-exporter init --update --check`.
struct SetupCheck {
    private let path: String
    private var errors: [String] = []
    private var notes: [String] = []

    /// Checks the set-up in the directory `path`, and collects the errors and notes for `report`.
    ///
    /// - Parameter now: seconds since 1970.
    init(path: String, now: Int64) {
        self.path = path
        do {
            let change: SetupChange = try SetupChange(
                updating: SetupDirectory(path: path, isOnlyChecked: true, askGit: Git(directory: path).taken), version: BuildInfo.release,
                now: now)
            errors = change.ineffective
            for files in try change.nodeFiles() { add(files, voters: change.machineNames) }
            notes += change.outsideWarnings(in: path) + change.checkNotes
        } catch let invalid as ConfigurationErrors {
            errors += invalid.lines
        } catch {
            errors.append("\(error)")
        }
    }

    func report() throws {
        guard !errors.isEmpty else { return print(Self.text(["ok: \(path) has no error"] + notes)) }
        StandardError.write(Self.text(errors))
        throw ExitCode(ConfigurationErrors.exitStatus)
    }

    private mutating func add(_ files: SetupChange.NodeFiles, voters: [String]) {
        let report: CheckReport = Exporter.reportOnFiles(of: files.configuration, voters: voters)
        let unread: [String] = report.findings.filter { files.lacksModuleFile && $0.kind == .moduleFileRefused }.flatMap(\.lines)
        errors += report.fileErrors.filter { !unread.contains($0) }
        notes += report.findings.flatMap(\.lines).filter { !unread.contains($0) }.map { "Warning: " + $0 }
        guard let list = files.configuration.watch.files.first, let count = report.targetCount else { return }
        if files.lacksModuleFile { notes.append("Warning: without the module file, a mistyped module in \(list) is not noticed.") }
        if count == 0 { errors.append("\(list): the list is empty, so 'watch apply' refuses it") }
        notes.append("Checked the target list \(list), which has \(count == 1 ? "1 target" : "\(count) targets").")
    }

    /// Joins the lines without duplicates, because machines with different settings can produce the same line.
    private static func text(_ lines: [String]) -> String {
        var seen: Set<Substring> = []
        return lines.flatMap { $0.split(separator: "\n") }.filter { seen.insert($0).inserted }.map { String($0).printable }
            .joined(separator: "\n")
    }
}

extension SetupChange {
    /// The warnings from git and amtool, if those are installed.
    func outsideWarnings(in path: String) -> [String] {
        let verdict: String? = amtoolCheck.flatMap { check in
            ProgramRun(["amtool", "check-config", "/dev/stdin"], input: check.configuration).flatMap { check.warning(from: $0.output) }
        }
        return gitWarnings + [Git(directory: path).refusal, verdict].compactMap(\.self)
    }
}
