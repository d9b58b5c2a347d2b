import Addresses
import AlertmanagerAPI
import ClusterHealth
import ClusterTransport
import Diagnostics
import EventLoops
public import ExporterConfiguration
public import Findings
import Glibc
import LogStorage
import Logging
import MaintenanceCalendar
import MetricsServer
import ProbeKinds
import RaftCore
import StatusDocuments
import Streams
import SystemIO
import TargetAudits
import ViewDocuments
public import WatchList
import WebSecurity

/// What `check-config` has found.
public struct CheckReport: Sendable {
    /// The text to print. Its first line says how the node would start. The other lines describe the alert settings, the maintenance
    /// windows and the warnings.
    public var summary: String = ""
    /// What keeps a node from starting, or from using a file.
    public var errors: [String] = []
    /// All findings, including advice and the errors in target, module and maintenance files.
    public var findings: [Finding] = []
    /// The number of targets in the files. Only `reportOnFiles` sets it, and only if the list is accepted.
    public var targetCount: Int?

    public init() {}

    /// The errors for `--strict`: `fileErrors`, and the entries without effect that are otherwise only advice.
    public var strictErrors: [String] { fileErrors + findings.flatMap(\.remarks).filter { $0.level == .ineffective }.map(\.description) }

    /// The errors, and the findings about the files.
    public var fileErrors: [String] { errors + findings.filter { $0.row.isAboutFiles && $0.row.level != .error }.flatMap(\.lines) }
}

extension Exporter {
    /// Reads a configuration to check it.
    ///
    /// - Throws: the errors in the configuration and in the target lists, so that the user can correct both at once.
    public static func readToCheck(
        arguments: [String], environment: [String: String], files: ConfigurationFiles = .system
    ) throws(ConfigurationErrors) -> NodeConfiguration {
        do throws(ConfigurationErrors) {
            return try NodeConfiguration.load(arguments: arguments, environment: environment, files: files)
        } catch {
            let lists: FileCheck = FileCheck(
                NodeConfiguration.watchFiles(arguments: arguments, environment: environment),
                moduleFile: NodeConfiguration.moduleFile(arguments: arguments, environment: environment))
            throw ConfigurationErrors(lines: error.lines + lists.errors)
        }
    }

    /// Finds what would keep a node from starting, beyond what the configuration itself shows: certificates that cannot be used, and a
    /// store that is damaged or belongs to another node. Leaves the ports and the store alone, since a running node may use them.
    ///
    /// The report also has the errors in the target lists, although a node would start with its former list.
    public static func report(on configuration: NodeConfiguration) -> CheckReport {
        var report: CheckReport = CheckReport()
        var store: StoreCheck = .absent
        var files: FileCheck = FileCheck([], moduleFile: nil)
        func checkFiles(_ configuration: NodeConfiguration) throws {
            let matched = MatchedFiles(storagePath: configuration.storagePath)
            files = FileCheck(configuration, thresholds: try ThresholdCheck(configuration), matched: matched)
            guard files.errors.isEmpty else { throw ConfigurationErrors(lines: files.errors) }
        }
        do throws(ConfigurationErrors) {
            try checkSystem()
            try run([{ store = try checkStore($0) }, checkFiles] + checksOfEachStart, configuration)
        } catch {
            report.errors = error.lines
        }
        let others: [Finding?] = [
            strangeProbers(of: files.targets ?? [], configuration.cluster, store),
            Finding(.advice, remarks: configuration.remarks),
            Finding(.advice, lines: [configuration.web.certificateWarning].compactMap(\.self)),
            Finding(.certificateUnwatched, lines: WatchedCertificates(configuration).errors),
        ]
        report.findings = files.findings + others.compactMap(\.self)
        let lines: [String] =
            [start(configuration.cluster, store) + files.summary] + (configuration.alerts.summary.map { ["it \($0)"] } ?? [])
            + files.planned
        report.summary = (lines + report.findings.flatMap(\.lines).map { "warning: \($0)" }).joined(separator: "\n")
        return report
    }

    /// Checks only the target, module and maintenance files. `report(on:)` checks the rest of the configuration too.
    ///
    /// - Parameter voters: the names of all voters, if they are known.
    public static func reportOnFiles(of configuration: NodeConfiguration, voters: [String]? = nil) -> CheckReport {
        var report: CheckReport = CheckReport()
        do {
            let files: FileCheck = FileCheck(configuration, thresholds: try ThresholdCheck(configuration))
            let strangers: Finding? = Finding(.proberUnknown, lines: voters.flatMap { files.targets?.strangeProbers(besides: $0) } ?? [])
            let unused: Finding? = Finding(.advice, remarks: configuration.remarks.filter { $0.level == .ineffective })
            report.errors = files.errors
            report.findings = files.findings + [strangers, unused].compactMap(\.self)
            if !files.errors.isEmpty { report.errors += configuration.missingFiles }
            report.targetCount = files.targets?.count
            let warnings: [String] = files.findings.flatMap(\.lines).map { "warning: \($0)" }
            report.summary = (["a node accepts these files" + files.summary] + files.planned + warnings).joined(separator: "\n")
        } catch {
            report.errors = ["\(error)"]
        }
        return report
    }

    /// Reads the module file, and returns the `ListModules` with which the node would resolve module names in its target lists.
    public static func listModules(_ configuration: NodeConfiguration) throws(ConfigurationErrors) -> ListModules {
        ListModules(definedInFile: try ModuleSet(checking: configuration.moduleFile).definedNames)
    }

    /// Returns a finding if a target's `quorum_probers` label names a node that is not a voter. The voters are not always known: the store
    /// of a running node is not read, and a joining node knows no members yet.
    private static func strangeProbers(of targets: [Target], _ cluster: NodeConfiguration.Cluster, _ store: StoreCheck) -> Finding? {
        if case .found(let recovered) = store, let members = recovered.membership {
            return Finding(.proberUnknown, lines: targets.strangeProbers(besides: members.voterNames))
        }
        let initial: [String] = cluster.initialMembers.map(\.name)
        // A running node that started alone may have been joined by others since.
        if case .inUse = store, initial.count == 1 { return nil }
        // Report an unknown name only as advice, because that voter may have joined after the initial members.
        return initial.isEmpty ? nil : Finding(.advice, lines: targets.strangeProbers(besides: initial, noun: "initial voter"))
    }

    private static func start(_ cluster: NodeConfiguration.Cluster, _ store: StoreCheck) -> String {
        switch store {
        case .inUse: return "runs already"
        case .found(let recovered) where recovered.clusterID != nil:
            let members = recovered.membership?.members.map(\.name).sorted() ?? []
            return members.count == 1 ? "returns to its own cluster" : "returns to the cluster of \(Words.list(members))"
        case .found, .absent: break
        }
        let others = cluster.initialMembers.map(\.name).filter { $0 != cluster.member }
        let asked = Words.list(cluster.joinAddresses.map(\.description))
        if cluster.initialMembers.isEmpty { return "asks \(asked) to add it" }
        if others.isEmpty { return "bootstraps a cluster of its own" + (asked.isEmpty ? "" : ", unless it finds one at \(asked)") }
        return "bootstraps the cluster with \(Words.list(others))" + (asked.isEmpty ? "" : ", or joins it if it exists")
    }

    /// The checks that a node runs at startup, before it creates any file. The store is checked later, when the node opens it.
    static func checkAtStart(_ configuration: NodeConfiguration) throws(ConfigurationErrors) {
        let files: [(NodeConfiguration) throws -> Void] = [
            { _ = try ModuleSet(checking: $0.moduleFile) }, { _ = try $0.maintenanceFile.map { try WindowFile(path: $0) } },
        ]
        try run(checksOfEachStart + files, configuration)
    }

    private static var checksOfEachStart: [(NodeConfiguration) throws -> Void] {
        [
            checkAddresses, checkResolvedPorts, checkWeb, checkConsensus, checkTransport, { _ = try $0.prometheus.jobPattern() },
            { _ = try $0.prometheus.client() }, { _ = try $0.alerts.client() },
        ]
    }

    private static func run(
        _ checks: [(NodeConfiguration) throws -> Void], _ configuration: NodeConfiguration
    ) throws(ConfigurationErrors) {
        let errors = checks.flatMap { check in
            do {
                try check(configuration)
                return [String]()
            } catch let invalid as ConfigurationErrors {
                return invalid.lines
            } catch {
                return ["\(error)"]
            }
        }
        guard errors.isEmpty else { throw ConfigurationErrors(lines: errors + configuration.missingFiles) }
    }

    /// Throws if /proc is not mounted, as in a plain chroot.
    /// The threading library reads the threads' states there, and terminates the process if it cannot.
    public static func checkSystem() throws(ConfigurationErrors) {
        guard unsafe access("/proc/self/task", R_OK) == 0 else {
            throw ConfigurationErrors(lines: ["/proc is not mounted, and a node needs it. Mount it first: mount -t proc proc /proc"])
        }
    }

    private static func checkWeb(_ configuration: NodeConfiguration) throws {
        if let file = configuration.web.file { _ = try WebSecurity(file) }
    }

    private static func checkStore(_ configuration: NodeConfiguration) throws -> StoreCheck {
        let cluster = configuration.cluster
        let store = try LogStore.check(path: configuration.storagePath, cluster: cluster.name, member: cluster.member)
        if case .found(let recovered) = store { try refuseToOutgrow(cluster, recovered) }
        return store
    }

    static func lacksAnAddress(_ configuration: NodeConfiguration) -> Bool {
        if case .failure = Result(catching: { try checkAddresses(configuration) }) { true } else { false }
    }

    /// Throws unless this machine has the listen addresses. The check binds a UDP socket to a free port, so nobody can connect to it.
    private static func checkAddresses(_ configuration: NodeConfiguration) throws {
        let errors = listenAddresses(configuration).filter { !$0.isWildcard }.compactMap { address in
            do {
                try bindOnce(to: address.host)
                return String?.none
            } catch {
                return "\(MetricsServerError(listeningOn: address.description, failed: error))"
            }
        }
        guard errors.isEmpty else { throw ConfigurationErrors(lines: errors) }
    }

    /// Throws if a host name leads to the address and port of another listener. The configuration has only compared them as written.
    private static func checkResolvedPorts(_ configuration: NodeConfiguration) throws {
        let written: [HostAndPort] = listenAddresses(configuration)
        let resolved: [HostAndPort] = written.map { address in
            // `checkAddresses` reports a name that is not found.
            guard !address.isWildcard, case .success(let found) = Result(catching: { try firstAddress(of: address.host) }),
                let ip = found.ip
            else { return address }
            return address.replacingHost(with: ip)
        }
        for (index, address) in resolved.enumerated() {
            guard let earlier = resolved[..<index].firstIndex(where: address.overlaps) else { continue }
            throw ConfigurationErrors(lines: ["\(written[earlier]) and \(written[index]) are the same port; allowed: different ports"])
        }
    }

    private static func listenAddresses(_ configuration: NodeConfiguration) -> [HostAndPort] {
        let cluster = configuration.cluster
        return configuration.web.listenAddresses
            + [configuration.web.publicAddress, cluster.listensForMembers ? cluster.boundAddress : nil].compactMap { $0 }
    }

    /// The host's first address, which is the one that the node would listen on.
    private static func firstAddress(of host: String) throws -> SocketAddress {
        guard let address = try SocketAddress(ip: host, port: 0) ?? SystemNames.addresses(of: host).first else {
            throw HostLookupFailure.notFound
        }
        return address
    }

    private static func bindOnce(to host: String) throws {
        let address: SocketAddress = try firstAddress(of: host)
        let descriptor: Int32 = socket(address.family, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { throw SystemError(errno) }
        defer { close(descriptor) }
        guard unsafe address.withRaw({ unsafe bind(descriptor, $0, $1) }) == 0 else { throw SystemError(errno) }
    }

    private static func checkConsensus(_ configuration: NodeConfiguration) throws { _ = try replicaConfiguration(configuration) }

    /// Checks the cluster transport's settings and certificates, by creating the transport without starting it.
    private static func checkTransport(_ configuration: NodeConfiguration) throws {
        let own = ownMember(configuration, id: NodeID(1))
        let transport = try transportConfiguration(configuration, own: own)
        _ = try ClusterTransport(
            configuration: transport,
            hello: hello(configuration, own: own, clusterID: nil, boot: BootID(1)), executor: try consensusLoop.get(),
            logger: .silent, onEvent: { _ in })
        if case .mutualTLS(let files) = transport.security { try files.checkAcceptance() }
    }
}
