import FoundationEssentials
import Glibc
import OperatorCommands
import StatusDocuments
import SystemIO

/// The targets that the nodes probe, and the notifications about them.
extension Demo {
    static let serversProcess = "the targets' process"

    /// How long the targets' process may take to start.
    private static let startSeconds = 20.0

    /// Starts the targets' process, and waits until it has written the target list.
    /// - Returns: the flags that make a node probe these targets.
    mutating func startServers(in folder: String) throws(DemoError) -> [String] {
        let list = "\(folder)/servers.json"
        let command = ["demo-servers", list] + (settings.hasRacks ? [] : ["--services"])
        try table.start(
            name: Demo.serversProcess, executable: settings.executable, arguments: settings.leadingArguments + command,
            logPath: "\(folder)/servers.log", takesOrders: true)
        let deadline = SystemCalls.monotonicSeconds() + Demo.startSeconds
        while !FileManager.default.fileExists(atPath: list), StopSignals.count == 0 {
            let hasEnded = !table.reap().isEmpty
            guard !hasEnded, SystemCalls.monotonicSeconds() < deadline else {
                throw .cannotStart("the targets", reason: LogTail.lines(of: "\(folder)/servers.log").last ?? "they do not respond")
            }
            usleep(10_000)
        }
        servers = DemoServers(hasRacks: settings.hasRacks)
        return ["--watch.file=\(list)", "--watch.interval=1s", "--watch.detail-metrics"]
    }

    /// Starts Alertmanager where it is installed, with this process as the receiver of its notifications.
    /// - Parameter home: the directory with the bundled configuration.
    /// - Returns: Alertmanager's port, or nil if it was not started.
    mutating func startAlertmanager(in folder: String, home: String?) throws(DemoError) -> UInt16? {
        let notifications = try DemoNotifications()
        guard let free = LoopbackSocket.bound() else { throw .cannotStart("Alertmanager", reason: systemReason(errno)) }
        let port = LoopbackSocket.port(of: free)
        close(free)
        let plan = try AlertmanagerPlan(
            home: home, folder: folder, port: port, receiverPort: notifications.port, path: settings.environment["PATH"] ?? "")
        guard let plan else { return nil }
        try table.start(
            name: "alertmanager", executable: plan.executable, arguments: plan.arguments, logPath: "\(folder)/alertmanager.log")
        self.notifications = notifications
        return port
    }

    /// Breaks or restores targets, according to the pressed keys.
    mutating func press(_ keys: ArraySlice<UInt8>) {
        let before = servers?.broken
        for key in keys {
            if let event = servers?.press(key, using: &random) { pending.append(timed(event)) }
        }
        if servers?.broken != before { orderServers() }
    }

    mutating func restoreServers() {
        guard let event = servers?.restoreAll() else { return }
        pending.append(timed(event))
        orderServers()
    }

    private func orderServers() {
        table.order((servers?.broken ?? []).sorted().joined(separator: " "), to: Demo.serversProcess)
    }

    /// Queues output lines about changes in the targets' states, and about the notifications that have arrived.
    mutating func noteServers(_ next: DemoPicture) {
        if let line = next.servers.flatMap({ $0.isKnown ? $0.line : nil }), line != serversShown {
            serversShown = line
            pending.append(timed(line))
        }
        pending += timelines.lines(after: next)
        for notification in notifications?.received() ?? [] {
            pending.append(timed("notification: \(notification.first ?? "")".printable))
            pending += notification.dropFirst().map { "    \($0)".printable }
        }
    }
}
