import Addresses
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

/// The node's probe modules: those of the last good reading of `--probe.config-file`.
typealias ActiveModules = SharedFile<ModuleSet>

extension SharedFile<ModuleSet> {
    /// Only the built-in modules without a file.
    var current: ModuleSet { content ?? .builtIn }

    /// Adds what is wrong with the modules to the node's status.
    func describe(in status: inout StatusDocument, view: ClusterHealthView) {
        let (errors, others) = (errors, differingVoters(in: view, own: status.node.member))
        status.moduleFileErrors = errors.isEmpty ? nil : errors
        status.modulesDifferFrom = others.isEmpty ? nil : others
        guard let targets = status.targets, targets.counts.unknown > 0, targets.obstacle == nil else { return }
        let own: [Int] = view.roster.targets.indices.filter { view.roster.isProbed(at: $0, by: status.node.member) }
        status.targets?.obstacle = current.obstacleSummary(for: own.map { view.roster.targets[$0] })
    }
}

extension ModuleSet: SharedContent {
    static let fileName: String = "the module file"
    static let findingKinds: (refused: FindingKind, differing: FindingKind) = (.moduleFileRefused, .modulesDiffer)

    var counts: Logger.Metadata { ["modules": "\(probers.count)"] }
    var sharedDigest: UInt64? { digest }

    init(reading file: OptionFile) throws(ConfigurationMistakes) {
        do throws(ModuleFileErrors) { self = try ModuleSet(file) } catch { throw ConfigurationMistakes(lines: error.lines) }
    }

    static func digest(in sample: HealthSample) -> UInt64? { sample.modulesDigest }
}

extension ModuleSet {
    /// Reads a module file once, for a command.
    init(checking path: String?) throws(ConfigurationMistakes) {
        if let path { self = try ModuleSet(path: path) } else { self = .builtIn }
    }

    /// One line for each module that these targets need and this node cannot run.
    ///
    /// - Parameter local: chooses the modules for which this machine only lacks a file, or the others.
    func obstacles(for targets: [Target], local: Bool) -> [String] {
        unavailable(for: targets, local: local).map { Self.line($0.count, $0.reason) }
    }

    /// One line for each of the first targets whose module cannot use its address.
    func invalidAddresses(among targets: [Target]) -> [String] {
        let lines = targets.lazy.compactMap { target -> String? in
            do throws(AddressError) {
                if case .success(let module) = module(for: target) { try module.kind.check(target.address) }
                return nil
            } catch {
                return "\(target.address.quoted) \(error.found), so it is down; the module \(target.module.quoted) allows: \(error.allowed)"
            }
        }
        return Array(lines.prefix(20))
    }

    /// The obstacles in one line, with the most frequent causes.
    func obstacleSummary(for targets: [Target]) -> String? {
        let all = unavailable(for: targets)
        guard !all.isEmpty else { return nil }
        let shown = all.prefix(3).map(\.reason)
        let more = all.count > shown.count ? "; and \(all.count - shown.count) more" : ""
        return Self.line(all.reduce(0) { $0 + $1.count }, shown.joined(separator: "; ") + more)
    }

    private func unavailable(for targets: [Target], local: Bool? = nil) -> [(count: Int, reason: String)] {
        var (checked, counts): (TargetModules, [String: Int]) = (TargetModules(self), [:])
        // Only an import's checks can keep a target from being probed.
        for target in targets where !target.module.isEmpty || !target.source.isEmpty {
            if case .failure(let reason) = target.source.isEmpty ? module(for: target) : checked.module(for: target),
                reason.isLocal == local ?? reason.isLocal
            {
                counts[reason.description, default: 0] += 1
            }
        }
        let found: [(count: Int, reason: String)] = counts.map { ($1, $0) }
        return found.sorted { ($1.count, $0.reason) < ($0.count, $1.reason) }
    }

    private static func line(_ count: Int, _ cause: String) -> String {
        "\(count) target\(count == 1 ? "" : "s") cannot be probed: \(cause)"
    }
}
