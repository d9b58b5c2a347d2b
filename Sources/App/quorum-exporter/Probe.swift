import Addresses
import ClusterHealth
import CommandParsing
import Diagnostics
import DocumentFiles
import ExporterConfiguration
import ExporterNode
import Foundation
import OperatorCommands
import ProbeKinds
import ProbeOptions
import ProbeRuntime
import StatusDocuments
import TargetProbes
import WatchList

/// `quorum-exporter probe`: runs one probe as a node would.
struct Probe: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Probes one target once: an address without a cluster, or a listed target on a node.",
        discussion: """
            Prints each phase with its time, the cause of a failure, and the beginning of an HTTP error response. Exits with 0 when the \
            target is up, with 1 when it is down or the probe has no result, and with 2 for an error in the arguments or the module \
            file.
            """)

    @Argument(help: "A URL, a host, or host:port, as in a target list.")
    var target: String?

    @OptionGroup var listed: ListedTargetOptions

    @Option(
        help: ArgumentHelp(
            "A module of the file, or a built-in one: \(BuiltInModule.names). "
                + "By default a URL is probed by HTTP, and any other target by TCP.", valueName: "name"))
    var module: String?

    @Option(
        name: "probe.config-file",
        help: ArgumentHelp("File with probe modules. By default QUORUM_PROBE_CONFIG_FILE names it.", valueName: "file"))
    var moduleFile: String?

    @Option(help: ArgumentHelp("Replaces the host in the Host header and in the TLS handshake.", valueName: "name"))
    var hostname: String?

    @Option(help: ArgumentHelp("How long the probe may take, unless its module allows less.", valueName: "duration"))
    var timeout: String?

    @Option(help: ArgumentHelp("A check as in a target list, such as quorum_status=401. Can be repeated.", valueName: "name=value"))
    var label: [String] = []

    @Flag(
        name: "watch.follow-redirects", help: "The built-in HTTP probe follows redirects. That is the default; add =false to turn it off.")
    var followsRedirects: Bool? = nil

    @OptionGroup var output: OutputOptions

    /// Runs the system checks of `serve` before any thread is started, and then checks the arguments.
    func validate() throws {
        try Serve().validate()
        guard (target == nil) != (listed.name == nil) else {
            throw ValidationError("give either an address, or --target with a listed name")
        }
        let hasSettings: Bool = [module, moduleFile, hostname, timeout, label.first].contains { $0 != nil } || followsRedirects != nil
        if listed.name != nil, hasSettings {
            throw ValidationError("--target takes the module and all settings from the node; leave them out")
        }
    }

    func run() async throws {
        guard let target else { return try show(listed.probe(as: ProbeReport.self)) }
        try await probe(target)
    }

    private func show(_ report: ProbeReport) throws {
        try output.write(report.document, or: (TextColumns.lines(report.rows) + [""] + report.conclusion).map(\.printable))
        guard report.document.result == "success" else { throw ExitCode.failure }
    }

    private func probe(_ address: String) async throws {
        let modules = try readModules()
        var target: Target = try makeTarget(address, ListModules(definedInFile: modules.definedNames))
        target.labels = try checks()
        if let module, !module.hasPrefix(Target.builtInPrefix), let builtIn = target.builtInModule {
            let remedy: String = modules.digest == nil ? "name its file with --probe.config-file" : "add it to the module file"
            StandardError.write("Running the built-in probe \(builtIn). For a node's module \(module.quoted), \(remedy).")
        }
        var checked: TargetModules = TargetModules(modules)
        let remarks: [String] = target.labels.compactMap { SettingLabel.complaint(about: $0) ?? SettingLabel.advice(about: $0) }
        for cause in checked.ignoredChecks(of: target) + checked.advice(about: target) + remarks {
            StandardError.write("warning: " + cause)
        }
        var settings: ProbeSettings = ProbeSettings(userAgent: "quorum-exporter/\(BuildInfo.release)")
        settings.followsRedirects =
            followsRedirects ?? NodeConfiguration.followsRedirects(arguments: [], environment: ProcessInfo.processInfo.environment)
        settings.keepsErrorResponses = true
        let probes: OneOffProbes = OneOffProbes(settings)
        let result = await probes.run(target, modules: modules)
        let shown: Result<Void, any Error> = Result { try show(ProbeReport(result, of: target)) }
        // A login ends by itself within half a minute. Without this wait, a loop of these commands would pile up held connections.
        while MySQLServer.holdsALogin { try await Task.sleep(for: .milliseconds(50)) }
        probes.stop()
        try shown.get()
    }

    private func readModules() throws -> ModuleSet {
        let environment = ProcessInfo.processInfo.environment
        guard let path = moduleFile ?? NodeConfiguration.moduleFile(arguments: [], environment: environment) else { return .builtIn }
        do throws(ModuleFileErrors) {
            return try ModuleSet(OptionFile(path: path, environment: environment))
        } catch {
            StandardError.write(error.lines.joined(separator: "\n"))
            throw ExitCode(ConfigurationErrors.exitStatus)
        }
    }

    private func checks() throws -> [Target.Label] {
        let names: [String] = Target.Check.allCases.map(\.rawValue)
        var values: [String: String] = [:]
        for text in label {
            let name: String = String(text.prefix { $0 != "=" })
            guard text.count > name.count + 1, names.contains(name) else {
                throw ValidationError("--label is \(text.quoted); allowed: NAME=VALUE, with one of \(names.joined(separator: ", "))")
            }
            guard values.updateValue(String(text.dropFirst(name.count + 1)), forKey: name) == nil else {
                throw ValidationError("--label \(name) is given twice; allowed: once")
            }
        }
        let labels: [Target.Label] = values.map { Target.Label(name: $0, value: $1) }.sorted { $0.name < $1.name }
        if let error = labels.compactMap({ SettingLabel.error(in: $0, among: labels) }).first { throw ValidationError(error) }
        return labels
    }

    private func makeTarget(_ target: String, _ modules: ListModules) throws -> Target {
        let name = module ?? (target.lowercased().starts(with: /https?:\/\//) ? "http_2xx" : "tcp_connect")
        guard !name.isEmpty else { throw ValidationError("--module is empty") }
        var made: Target
        do throws(AddressError) {
            let isBuiltIn: Bool = module == nil || (modules.isBuiltIn(name) && (hostname == nil || !modules.hasFile))
            if let builtIn = BuiltInModule(prefixed: name) ?? (isBuiltIn ? BuiltInModule(named: name) : nil) {
                made = try builtIn.target(target)
                made.hostname = hostname ?? ""
            } else {
                made = try Target(address: target, module: name, hostname: hostname ?? "")
            }
        } catch {
            throw ValidationError("the target \(target.quoted) \(error.found)")
        }
        guard let timeout else { return made }
        guard let duration = DurationText.parse(timeout), duration > .zero, duration <= .seconds(3_600) else {
            throw ValidationError("--timeout is \(timeout.quoted); allowed: 1ms to 1h")
        }
        made.timeoutMilliseconds = UInt32(duration / .milliseconds(1))
        return made
    }
}
