import ClusterHealth
import DocumentFiles
import ExporterConfiguration
import Findings
import Logging
import ProbeKinds
import ProbeOptions
import ProbeRuntime
import RaftCore
import StatusDocuments
import TargetAudits

/// The node's probe modules, as of the last successful read of `--probe.config-file`.
typealias ActiveModules = SharedFile<ModuleSet>

extension SharedFile<ModuleSet> {
    /// The modules in use. Without a module file, these are only the built-in ones.
    var current: ModuleSet { content ?? .builtIn }

    /// Adds what is wrong with the modules to the node's status.
    func describe(in status: inout StatusDocument, view: ClusterHealthView) {
        let errors = errors
        let others = differingVoters(in: view, own: status.node.member)
        status.moduleFileErrors = errors.isEmpty ? nil : errors
        status.modulesDifferFrom = others.isEmpty ? nil : others
        guard let targets = status.targets, targets.counts.unknown > 0, targets.obstacle == nil else { return }
        let own: [Int] = view.targetSet.targets.indices.filter { view.targetSet.isProbed(at: $0, by: status.node.member) }
        status.targets?.obstacle = current.obstacleSummary(for: own.map { view.targetSet.targets[$0] })
    }
}

extension ModuleSet: SharedContent {
    static let fileName: String = "the module file"
    static let findingKinds: (refused: FindingKind, differing: FindingKind) = (.moduleFileRefused, .modulesDiffer)

    var counts: Logger.Metadata { ["modules": "\(probers.count)"] }
    var sharedDigest: UInt64? { digest }

    init(reading file: OptionFile) throws(ConfigurationErrors) {
        do throws(ModuleFileErrors) { self = try ModuleSet(file) } catch { throw ConfigurationErrors(error.remarks) }
    }

    static func digest(in sample: HealthSample) -> UInt64? { sample.modulesDigest }
}

extension ModuleSet {
    /// Reads a module file once, for a command.
    init(checking path: String?) throws(ConfigurationErrors) {
        if let path { self = try ModuleSet(path: path) } else { self = .builtIn }
    }
}
