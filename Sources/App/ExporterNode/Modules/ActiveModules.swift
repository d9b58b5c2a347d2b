import Addresses
import ClusterHealth
import DocumentFiles
import ExporterConfiguration
import Foundation
import Logging
import ProbeKinds
import ProbeOptions
import ProbeRuntime
import RaftCore
import StatusDocuments
import Synchronization

/// The node's probe modules: those of the last good reading of `--probe.config-file`.
final class ActiveModules: Sendable {
    private let path: String?
    private let changed: @Sendable (ModuleSet) -> Void
    private let logger: Logger
    private let state = Mutex<(modules: ModuleSet, errors: [String])>((.builtIn, []))
    /// Of the file and those that it names, at the last reading and at the last poll. Locked while the disk is used, unlike `state`.
    private let stamps = Mutex<(read: [FileStamp], polled: [FileStamp])>(([], []))

    /// Has only the built-in modules until the first `reload`.
    ///
    /// - Parameter changed: gets the modules of each good reading, in order.
    init(path: String? = nil, logger: Logger = Logger(label: "modules"), changed: @escaping @Sendable (ModuleSet) -> Void = { _ in }) {
        self.path = path
        self.logger = logger
        self.changed = changed
    }

    var current: ModuleSet { state.withLock { $0.modules } }

    /// Why the file is refused; empty when it is not.
    var errors: [String] { state.withLock { $0.errors } }

    /// The other voters that are up and have other modules, ascending.
    func differingVoters(in view: ClusterHealthView, own: String) -> [String] {
        let digest = current.digest
        return view.rows.compactMap { _, row in
            guard row.name != own, row.role == .voter, row.isUp == true, let sample = row.sample else { return nil }
            return sample.modulesDigest == digest ? nil : row.name
        }.sorted()
    }

    /// Adds what is wrong with the modules to the node's status.
    func describe(in status: inout StatusDocument, view: ClusterHealthView) {
        let (errors, others) = (errors, differingVoters(in: view, own: status.node.member))
        status.moduleFileErrors = errors.isEmpty ? nil : errors
        status.modulesDifferFrom = others.isEmpty ? nil : others
        guard let targets = status.targets, targets.counts.unknown > 0, targets.obstacle == nil else { return }
        status.targets?.obstacle = current.obstacleSummary(for: view.roster.targets)
    }

    /// Reads the files now. Waits for the disk.
    func reload() throws {
        if let errors = stamps.withLock({ read(&$0.read) }) { throw errors }
    }

    /// Reads the files if they have changed and are the same as at the last poll, so that none is read half written. Waits for the disk.
    func poll() {
        stamps.withLock { stamps in
            let now = stamps.read.map { FileStamp(path: $0.path) }
            defer { stamps.polled = now }
            guard now != stamps.read, now == stamps.polled, let errors = read(&stamps.read) else { return }
            for line in errors.lines { logger.error("\(line)") }
            logger.error("the module file has errors, so the last good one stays active")
        }
    }

    private func read(_ stamps: inout [FileStamp]) -> ModuleFileErrors? {
        guard let path else { return nil }
        let file = OptionFile(path: path, environment: ProcessInfo.processInfo.environment)
        defer { stamps = file.stamps }
        do throws(ModuleFileErrors) {
            let modules = try ModuleSet(file)
            state.withLock { $0 = (modules, []) }
            changed(modules)
            for line in modules.warnings { logger.warning("\(line)") }
            logger.info("read the module file", metadata: ["modules": "\(modules.probers.count)"])
            return nil
        } catch {
            state.withLock { $0.errors = error.lines }
            return error
        }
    }
}

extension ModuleSet {
    /// Reads a module file once, for a command.
    init(checking path: String?) throws(ConfigurationMistakes) {
        do throws(ModuleFileErrors) {
            let environment = ProcessInfo.processInfo.environment
            if let path { self = try ModuleSet(OptionFile(path: path, environment: environment)) } else { self = .builtIn }
        } catch {
            throw ConfigurationMistakes(lines: error.lines)
        }
    }

    /// One line for each module that these targets need and this node cannot run.
    func obstacles(for targets: [Target]) -> [String] { unavailable(for: targets).map { Self.line($0.count, $0.reason) } }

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

    /// The same in one line, with the most frequent causes.
    func obstacleSummary(for targets: [Target]) -> String? {
        let all = unavailable(for: targets)
        guard !all.isEmpty else { return nil }
        let shown = all.prefix(3).map(\.reason)
        let more = all.count > shown.count ? "; and \(all.count - shown.count) more" : ""
        return Self.line(all.reduce(0) { $0 + $1.count }, shown.joined(separator: "; ") + more)
    }

    private func unavailable(for targets: [Target]) -> [(count: Int, reason: String)] {
        let byModule = Dictionary(grouping: targets.lazy.filter { !$0.module.isEmpty }, by: \.module)
        let found: [(count: Int, reason: String)] = byModule.values.compactMap { targets in
            guard let first = targets.first, case .failure(let reason) = module(for: first) else { return nil }
            return (targets.count, "\(reason)")
        }
        return found.sorted { ($1.count, $0.reason) < ($0.count, $1.reason) }
    }

    private static func line(_ count: Int, _ cause: String) -> String {
        "\(count) target\(count == 1 ? "" : "s") cannot be probed: \(cause)"
    }
}
