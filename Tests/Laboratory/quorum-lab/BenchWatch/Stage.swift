import ClusterHarness
import Foundation

/// The network, the listener, and a folder that goes with this process, however it ends.
final class Stage {
    let options: WatchOptions
    let binary: String
    let folder: String
    let watchdog: Watchdog

    var web: WebServer { WebServer(folder: folder) }
    /// Defines the modules `tcp` and `http`.
    var modulesFile: String { "\(folder)/blackbox.yml" }
    var modulesFlag: String { "--probe.config-file=\(modulesFile)" }

    /// Builds the network that this process was started in.
    init(_ options: WatchOptions) throws {
        self.options = options
        binary = URL(filePath: options.binary).path
        try Network.build()
        folder = try TemporaryFolder.make()
        watchdog = try Watchdog(folder: folder)
        _ = try start("/proc/self/exe", [WatchListenerCommand.name, folder])
        try Data("modules: {tcp: {prober: tcp}, http: {prober: http}}\n".utf8).write(to: URL(filePath: modulesFile))
        try web.start(on: self)
    }

    /// Writes a list of the first servers, with the built-in probe.
    func listFlag(servers count: Int) throws -> String {
        let path = "\(folder)/servers-\(count).json"
        try Server.writeList(of: count, to: path)
        return "--watch.file=\(path)"
    }

    /// Writes a list of targets with a module.
    func listFlag(_ targets: [String], module: String) throws -> String {
        let path = "\(folder)/\(module)-targets.json"
        try JSONSerialization.data(withJSONObject: [["targets": targets, "labels": ["module": module]]]).write(to: URL(filePath: path))
        return "--watch.file=\(path)"
    }

    /// - Parameter arguments: must contain the folder, so that the watchdog knows the process.
    func start(_ executable: String, _ arguments: [String]) throws -> NodeProcess {
        let process = try NodeProcess(executable: executable, arguments: arguments, logPath: "\(folder)/log")
        watchdog.watch(process.pid)
        processes.append(process)
        return process
    }

    private var processes: [NodeProcess] = []

    func tearDown() {
        for process in processes { process.killAndWait() }
        try? FileManager.default.removeItem(atPath: folder)
        watchdog.dismiss()
    }

    /// Starts three nodes that watch servers, and ends them afterwards.
    func withCluster<Result>(watching count: Int, _ body: (WatchingCluster) async throws -> Result) async throws -> Result {
        try await withCluster(.init(up: count, flags: [try listFlag(servers: count)]), body)
    }

    func withCluster<Result>(_ plan: WatchingCluster.Plan, _ body: (WatchingCluster) async throws -> Result) async throws -> Result {
        try Network.heal()
        let watching = try WatchingCluster(self, plan)
        defer { watching.cluster.tearDown() }
        do {
            for node in watching.cluster.nodes { try node.start() }
            try await watching.ready()
            return try await body(watching)
        } catch {
            throw HarnessError("\(error)\n\(watching.cluster.logs)")
        }
    }
}

/// The servers by number: an address of loopback for each.
enum Server {
    static func address(_ number: Int) -> String { "127.1.\(number / 250).\(1 + number % 250)" }
    static func name(_ number: Int) -> String { "\(address(number)):\(Listener.port)" }

    /// Writes a list of the first ones, 40 in a rack.
    static func writeList(of count: Int, to path: String) throws {
        let groups: [[String: Any]] = stride(from: 0, to: count, by: 40).map { first in
            let labels: [String: String] = ["job": "database", "rack": "r\(first / 40)"]
            return ["targets": (first..<min(first + 40, count)).map(name), "labels": labels]
        }
        try JSONSerialization.data(withJSONObject: groups).write(to: URL(filePath: path), options: .atomic)
    }
}
