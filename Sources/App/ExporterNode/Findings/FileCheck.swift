import ClusterHealth
import Diagnostics
import ExporterConfiguration
import Findings
import MaintenanceCalendar
import ProbeKinds
import TargetAudits
import WatchList

/// The part of `check-config` about the target, module and maintenance files. It needs nothing else of the machine.
struct FileCheck {
    /// The target counts, worded to continue the sentence about how the node would start.
    private(set) var summary: String = ""
    /// The next occurrences of each window.
    private(set) var planned: [String] = []
    /// The targets in the files. Nil without target files, or if one of them is refused.
    private(set) var targets: [Target]?
    private var found: [Finding?] = []

    var findings: [Finding] { found.compactMap(\.self) }
    var errors: [String] { findings.filter { $0.row.level == .error }.flatMap(\.lines) }

    init(_ configuration: NodeConfiguration, thresholds: ThresholdCheck, matched: MatchedFiles = MatchedFiles()) {
        self.init(
            configuration.watch.files, moduleFile: configuration.moduleFile, thresholds: thresholds,
            imports: !configuration.prometheus.servers.isEmpty, matched: matched)
        guard let path = configuration.maintenanceFile else { return }
        do throws(ConfigurationErrors) {
            let windows: WindowFile = try WindowFile(path: path)
            let all: [Target]? = configuration.prometheus.servers.isEmpty ? targets : nil
            planned = windows.summary(targets: all)
            found += [Finding(.windowIgnored, lines: all.map(windows.unmatched) ?? []), Finding(.advice, remarks: windows.remarks)]
            let shared: SharedNames = SharedNames(targets ?? [])
            failStrictCheck(windows.windows.compactMap { shared.problem(ofWindow: $0.reason, labels: $0.labels) })
        } catch {
            found.append(Finding(.maintenanceFileRefused, remarks: error.remarks))
        }
    }

    init(
        _ files: [String], moduleFile: String?, thresholds: ThresholdCheck = ThresholdCheck(), imports: Bool = false,
        matched: MatchedFiles = MatchedFiles()
    ) {
        var modules: ModuleSet?
        do { modules = try ModuleSet(checking: moduleFile) } catch { found.append(Finding(.moduleFileRefused, remarks: error.remarks)) }
        found.append(Finding(.advice, remarks: modules?.remarks ?? []))
        guard !files.isEmpty else { return }
        do throws(WatchListErrors) {
            let names: ListModules = modules.map { ListModules(definedInFile: $0.definedNames) } ?? .allInFile
            var checked: TargetModules? = modules.map { TargetModules($0) }
            let watched = WatchFiles(patterns: files, modules: names, matched: matched)
            let loaded: LoadedTargets = try watched.read(isOnlyCheck: true) { checked?.ignoredChecks(of: $0) ?? [] }
            let count: Int = loaded.list.targets.count
            summary = ", and probes \(count) target\(count == 1 ? "" : "s")" + (count == 0 ? "" : ": \(loaded.list.countsByModule)")
            targets = loaded.list.targets
            found += loaded.findings(of: "")
            if !imports { found.append(TargetAudit.brokenDependencies(among: loaded.list.targets)) }
            failStrictCheck(SharedNames(loaded.list.targets).parentProblems)
            guard let modules else { return }
            let audit: TargetAudit = TargetAudit(targets: loaded.list.targets, modules: modules, thresholds: thresholds)
            found += audit.forecast + audit.findings()
        } catch {
            found.append(Finding(.listRefused, remarks: error.remarks))
        }
    }

    /// Adds advice for which `--strict` fails. A running node does not report it, because the files work until somebody edits them.
    private mutating func failStrictCheck(_ lines: [String]) {
        found.append(Finding(.advice, remarks: lines.map { Remark(.ineffective, $0) }))
    }
}

extension LoadedTargets {
    func findings(of member: String) -> [Finding?] {
        [
            Finding(.entryIgnored, of: member, remarks: remarks, count: findingCount),
            Finding(.advice, remarks: remarks + guesses),
        ]
    }
}
