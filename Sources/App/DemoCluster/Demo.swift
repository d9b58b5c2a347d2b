import ClusterHealth
import Glibc
import OperatorCommands

/// Runs three nodes and shows them until it is told to stop.
struct Demo {
    let settings: Settings
    let plan: DemoPlan
    let began = SystemCalls.monotonicSeconds()
    var table: ProcessTable
    var picture: DemoPicture?
    var events = DemoEvents()
    var chaos = ChaosPlan()
    var random = SystemRandomNumberGenerator()
    var block = TerminalBlock()
    var pending: [String] = []
    var agreedAfter: Double?
    var plainShownAt: Double?
    var isOutputGone = false
    var readsInput: Bool
    /// The demo's targets, or nil if the nodes probe none.
    var servers: DemoServers?
    /// The summary of the targets that was last printed as an event.
    var serversShown: String?
    var timelines: DemoTimelines = DemoTimelines()
    var notifications: DemoNotifications?
    /// The terminal's single-key mode, or nil if keys arrive only after Enter.
    var keys: TerminalKeys?

    /// What the command line says.
    struct Settings {
        var basePort = DemoPlan.standardBasePort
        var prometheusPort: UInt16?
        var isChaotic = false
        /// Whether the nodes also probe targets.
        var hasServers = false
        /// Whether the targets are ten racks instead of a few services.
        var hasRacks = true
        /// How long the demo runs. If nil, it runs until it is stopped.
        var durationSeconds: Int?
        /// The executable that the nodes run. `leadingArguments` come before its subcommand.
        var executable = SystemCalls.ownExecutable()
        var leadingArguments: [String] = []
        var environment: [String: String] = [:]
        var isTerminal = isatty(1) == 1
        /// How long the nodes have for an orderly stop before they are killed.
        var stopSeconds = 8.0
    }

    /// The interval between two polls is `restlessSeconds` until the three nodes first agree, and `calmSeconds` afterwards.
    static let restlessSeconds = 0.1
    static let calmSeconds = 1.0

    /// Runs the demo. Its processes and its temporary directory are cleaned up even after an error.
    /// - Throws: `DemoError`.
    static func run(_ settings: Settings) throws(DemoError) {
        let plan = DemoPlan(basePort: settings.basePort)
        try checkPorts(plan, settings)
        let folder = try TemporaryFolder(in: settings.environment["TMPDIR"] ?? "/tmp")
        let result = StopSignals.counted { () -> Result<Void, DemoError> in
            defer { if let problem = folder.remove() { _ = SystemCalls.write(problem + "\n", to: 2) } }
            do throws(DemoError) {
                var demo = try Demo(plan, settings)
                return demo.runToEnd(in: folder.path)
            } catch {
                return .failure(error)
            }
        }
        try result.get()
    }

    /// Throws an error that names every port that is already in use. Runs before any process is started.
    static func checkPorts(_ plan: DemoPlan, _ settings: Settings) throws(DemoError) {
        let nodes = plan.ports.filter { !SystemCalls.isFree($0.port) }
        let prometheus = settings.prometheusPort.flatMap { SystemCalls.isFree($0) ? nil : (port: $0, use: "Prometheus") }
        let busy = nodes + (prometheus.map { [$0] } ?? [])
        guard !busy.isEmpty else { return }
        let flags = (nodes.isEmpty ? [] : ["--base-port"]) + (prometheus == nil ? [] : ["--prometheus-port"])
        throw .portsBusy(busy.map { "\($0.port) (\($0.use))" }, flags: flags)
    }

    init(_ plan: DemoPlan, _ settings: Settings) throws(DemoError) {
        self.plan = plan
        self.settings = settings
        readsInput = settings.isTerminal && isatty(0) == 1
        // Drop the user's `QUORUM_` variables, which are not meant for the demo's nodes.
        let kept = settings.environment.filter { !$0.key.hasPrefix("QUORUM_") }
        table = try ProcessTable(environment: kept.map { "\($0.key)=\($0.value)" }.sorted())
    }

    private mutating func runToEnd(in folder: String) -> Result<Void, DemoError> {
        let result: Result<Void, DemoError>
        do throws(DemoError) {
            try startAll(in: folder)
            if servers != nil, readsInput { keys = TerminalKeys() }
            defer { keys?.restore() }
            try show()
            result = .success(())
        } catch {
            result = .failure(error)
        }
        let requests = StopSignals.count
        say("Stopping the nodes.")
        table.stopAll(within: settings.stopSeconds) { StopSignals.count > max(requests, 1) }
        return result
    }

    private mutating func startAll(in folder: String) throws(DemoError) {
        let watching = settings.hasServers ? try startServers(in: folder) : []
        let home = PrometheusPlan.home(among: PrometheusPlan.searchedFolders(executable: settings.executable))
        let alertmanagerPort: UInt16? =
            servers == nil || settings.prometheusPort == nil ? nil : try startAlertmanager(in: folder, home: home)
        // Only the demo with racks (`--watch`) lets the nodes post to Alertmanager. Otherwise Prometheus's rules send the alerts.
        let postingPort: UInt16? = settings.hasRacks ? alertmanagerPort : nil
        let alerting: [String] =
            postingPort.map { ["--alert.alertmanager=http://127.0.0.1:\($0)", "--alert.label=job=quorum,cluster=demo"] } ?? []
        if servers?.hasRacks == false {
            let now: WallTime = WallTime(milliseconds: SystemCalls.wallMilliseconds())
            for member in plan.members { try ExampleHistory.write(of: member.name, in: "\(folder)/\(member.name)", at: now) }
        }
        for member in plan.members {
            let flags = plan.flags(for: member, dataFolder: "\(folder)/\(member.name)") + watching + alerting
            try table.start(
                name: member.name, executable: settings.executable, arguments: settings.leadingArguments + ["demo-node"] + flags,
                logPath: "\(folder)/\(member.name).log")
        }
        say("Three nodes run on this machine. Their logs and data are in \(folder) until the demo exits.")
        say("Scrape all three, because the leader changes: " + plan.members.map { "\($0.url)metrics" }.joined(separator: " "))
        if let servers {
            let kinds = servers.hasRacks ? "targets in ten racks" : "HTTP and TCP targets"
            say("They probe \(servers.listed.count) \(kinds). The list is \(folder)/servers.json.")
            if !servers.hasRacks {
                say("One is slow: \(plan.members[0].url)?target=\(DemoServers.slowService)")
                say("The response times from before this hour are example data.")
            }
        }
        if let port = settings.prometheusPort {
            try startPrometheus(in: folder, port: port, home: home, alertmanagerPort: alertmanagerPort)
        }
    }

    private mutating func startPrometheus(in folder: String, port: UInt16, home: String?, alertmanagerPort: UInt16?) throws(DemoError) {
        let prometheus = try PrometheusPlan(
            plan: plan, folder: folder, port: port, path: settings.environment["PATH"] ?? "", home: home,
            alertmanagerPort: alertmanagerPort)
        try table.start(
            name: "prometheus", executable: prometheus.executable, arguments: prometheus.arguments, logPath: "\(folder)/prometheus.log")
        say("Prometheus: http://127.0.0.1:\(port)/, \(prometheus.note)")
        if let alertmanagerPort {
            let sender: String = settings.hasRacks ? "The leader" : "Prometheus"
            say("Alertmanager: http://127.0.0.1:\(alertmanagerPort)/. \(sender) posts to it, and its notifications appear here.")
        }
        say("Grafana: import grafana/quorum-cluster.json and quorum-targets.json with this Prometheus as their data source")
    }

    private mutating func say(_ line: String) { write(line + "\n") }

    mutating func write(_ text: String) {
        if !SystemCalls.write(text, to: 1) { isOutputGone = true }
    }
}
