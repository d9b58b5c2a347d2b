import CommandParsing
import Diagnostics
import ExporterConfiguration
import ExporterNode
import Findings
import Foundation
import OperatorCommands

/// `quorum-exporter check-config`: finds the errors that would make `serve` exit.
struct CheckConfig: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check-config", abstract: "Checks the configuration without starting a node.",
        usage: "quorum-exporter check-config [--strict] [--json] [--flag=value …]",
        discussion: """
            Without options, it checks what the installed service would read: its flags, its variables and its configuration file. \
            Run by root, it reads them as the service's user. Inside a node's container, it checks that node's flags and variables. \
            To check another configuration, pass the same flags, variables and configuration file as to 'serve'.

            The check includes the certificates, the store, the module file, the target lists and the maintenance file. It prints the \
            next three occurrences of each maintenance window.

            If it finds errors, it prints them all and exits with 2. It does not check whether the ports are free, and can be used \
            beside a running node.
            With --strict, it also exits with 2 when something in these files has no effect, or when a window or a parent uses a name that \
            several owners share. Other advice never changes the exit status. On a machine that is not a node, --strict ignores what \
            only a node would have, such as addresses, certificates and password files.
            """)

    @Argument(
        passingThrough: [
            OptionSummary(flag: "--json", help: "Prints JSON."),
            OptionSummary(flag: "--strict", help: "Also fails for an entry that has no effect."),
        ] + OptionTable.summaries)
    var flags: [String]

    /// What `--json` prints.
    private struct Outcome: Encodable {
        let ok: Bool
        var summary: String?
        let errors: [String]
        let findings: [Item]
    }

    /// One line of a finding or of advice.
    private struct Item: Encodable {
        let kind: String
        let level: String
        let position: String?
        let text: String
    }

    func run() throws {
        let isJSON: Bool = flags.contains("--json")
        let isStrict: Bool = flags.contains("--strict")
        var notes: [String] = []
        var options: [String] = flags.filter { $0 != "--json" && $0 != "--strict" }
        if options.isEmpty, let arguments = ContainerNode.enter(notes: &notes) { options = arguments }
        let report: CheckReport = check(options, isStrict: isStrict, notes: &notes)
        let errors: [String] = isStrict ? report.strictErrors : report.errors
        let summary: String? = errors.isEmpty ? ([report.summary] + notes).joined(separator: "\n") : nil
        if isJSON {
            let items: [Item] = report.findings.flatMap { finding in
                finding.remarks.map {
                    Item(kind: finding.kind.rawValue, level: finding.row.level.rawValue, position: $0.place?.position, text: $0.description)
                }
            }
            print(try OutputOptions.json(Outcome(ok: errors.isEmpty, summary: summary, errors: errors, findings: items)))
        } else if let summary {
            print("ok: " + summary)
        }
        guard !errors.isEmpty else { return }
        StandardError.write((errors + notes).joined(separator: "\n"))
        throw ExitCode(ConfigurationErrors.exitStatus)
    }

    private func check(_ flags: [String], isStrict: Bool, notes: inout [String]) -> CheckReport {
        var report: CheckReport = CheckReport()
        do throws(ConfigurationErrors) {
            let configuration: NodeConfiguration = try read(flags, notes: &notes)
            report = Exporter.report(on: configuration)
            report.summary = "member \(configuration.cluster.member) of \(configuration.cluster.name) \(report.summary)"
            if report.errors.isEmpty, let held = HeldListCheck.finding(configuration, modules: try Exporter.listModules(configuration)) {
                report.findings.append(held)
                report.summary += held.lines.map { "\nwarning: \($0)" }.joined()
            }
        } catch {
            report.errors = error.lines
        }
        guard isStrict, !report.errors.isEmpty, !flags.isEmpty || !InstalledService.exists else { return report }
        do throws(ConfigurationErrors) {
            guard let portable = try NodeConfiguration.loadElsewhere(arguments: flags, environment: ProcessInfo.processInfo.environment)
            else { return report }
            let files: CheckReport = Exporter.reportOnFiles(of: portable)
            notes += report.errors.filter { !files.errors.contains($0) }.map { "ignored, because this machine is no node: \($0)" }
            return files
        } catch {
            return report
        }
    }

    /// Loads the configuration from the given flags and variables or, if there are none, from the installed service.
    ///
    /// - Parameter notes: receives lines that tell the user which configuration was checked. Nothing is added if flags are given.
    private func read(_ flags: [String], notes: inout [String]) throws(ConfigurationErrors) -> NodeConfiguration {
        let environment: [String: String] = ProcessInfo.processInfo.environment
        let variables: [String] = InstalledService.options(in: environment)
        guard flags.isEmpty, variables.isEmpty else {
            // Warn, because the shell may set a `QUORUM_` variable only for other commands.
            if flags.isEmpty, !variables.contains("QUORUM_CONFIG_FILE"), InstalledService.exists {
                notes.append("warning: the installed service was not checked, because this shell sets \(variables.joined(separator: ", "))")
            }
            // `ContainerNode.enter` does not take the flags of a node that runs below a shell.
            if flags.isEmpty, notes.isEmpty, !InstalledService.exists, ContainerNode.isAnyRunning {
                notes.append("warning: the node's flags are unknown, and were not checked. If it has any, pass them to this command")
            }
            return try Exporter.readToCheck(arguments: flags, environment: environment)
        }
        guard let service = try InstalledService.onThisMachine() else {
            notes.append("warning: no option is given and no service is installed, so only the defaults were checked")
            return try Exporter.readToCheck(arguments: [], environment: environment)
        }
        let read: [String] = service.paths + [service.environment["QUORUM_CONFIG_FILE"]].compactMap(\.self)
        notes.append("checked the installed service: \(read.joined(separator: ", "))")
        if service.arguments == nil { notes.append("warning: the service starts another program, so its flags were not checked") }
        let (files, warning): (ConfigurationFiles, String?) = try service.enter()
        if let warning { notes.append("warning: \(warning)") }
        let configuration: NodeConfiguration = try Exporter.readToCheck(
            arguments: service.arguments ?? [], environment: service.environment, files: files)
        try service.checkInputs(of: configuration)
        return configuration
    }
}
