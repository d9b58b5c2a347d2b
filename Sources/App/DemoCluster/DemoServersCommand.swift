public import CommandParsing
import Glibc
import OperatorCommands
import SystemIO

/// `quorum-exporter demo-servers`: runs all of the demo's targets in one process.
///
/// The command writes the target list, and then reads its standard input. Each line names the targets that are broken, separated by spaces.
/// The command exits at the end of its input.
public struct DemoServersCommand: ParsableCommand {
    public static let configuration = CommandConfiguration(
        commandName: "demo-servers", abstract: "The targets that the demo probes.", shouldDisplay: false)

    @Argument(help: "The file for the target list.")
    public var list: String

    @Flag(help: "A few HTTP and TCP services instead of the racks.")
    public var services = false

    public init() {}

    public func run() throws {
        let servers = DemoServers(hasRacks: !services).listed
        var listeners = try DemoListeners(servers)
        try PrivateFiles.write([(list, DemoServers.list(servers, port: listeners.port), 0o600)], replacing: true)
        listeners.serve()
    }
}

/// The listening sockets of the demo's targets. All use the same port, each on its own loopback address.
private struct DemoListeners {
    private(set) var port: UInt16 = 0
    private var sockets: [(name: String, descriptor: CInt, isListening: Bool)] = []
    private let servers: [DemoServers.Server]
    private var requests = DemoRequests()
    private var input: [UInt8] = []

    /// Opens a listening socket for each target.
    ///
    /// - Throws: `CommandFailure` when the system has no port or no sockets for the targets.
    init(_ servers: [DemoServers.Server]) throws(CommandFailure) {
        self.servers = servers
        // The system chooses a port that is free on the first address. Another program may hold that port on the others, so retry.
        for _ in 0..<10 {
            guard let free = LoopbackSocket.bound(to: servers[0].address) else { break }
            port = LoopbackSocket.port(of: free)
            // Close this socket, and bind each target to the port explicitly. A socket whose port the system has chosen would lose that
            // port when it stops listening.
            close(free)
            sockets = []
            for server in servers {
                guard let descriptor = LoopbackSocket.bound(to: server.address, port: port) else { break }
                sockets.append((server.name, descriptor, false))
            }
            if sockets.count == servers.count {
                apply(broken: [])
                return
            }
            for socket in sockets { close(socket.descriptor) }
        }
        throw CommandFailure(description: "cannot listen on \(servers.count) addresses: \(systemReason(errno))")
    }

    /// Accepts connections until the input ends. A TCP target closes them at once.
    mutating func serve() {
        while true {
            var entries = [pollfd(fd: 0, events: Int16(POLLIN), revents: 0)]
            // `poll` ignores negative descriptors.
            entries += sockets.map { pollfd(fd: $0.isListening ? $0.descriptor : -1, events: Int16(POLLIN), revents: 0) }
            requests.respond()
            guard unsafe poll(&entries, nfds_t(entries.count), requests.pollTimeout) > 0 else { continue }
            for (entry, server) in zip(entries.dropFirst(), servers) where entry.revents != 0 {
                while case let connection = accept(entry.fd, nil, nil), connection >= 0 {
                    if let delay = server.delaySeconds {
                        requests.add(connection, delaySeconds: delay, mayFail: server.isUnreliable)
                    } else {
                        close(connection)
                    }
                }
            }
            if entries[0].revents != 0, !readInput() { return }
        }
    }

    /// Reads standard input, and applies each complete line as the list of broken targets. Returns false at the end of the input.
    private mutating func readInput() -> Bool {
        var bytes = [UInt8](repeating: 0, count: 4_096)
        let count = unsafe bytes.withUnsafeMutableBytes { unsafe read(0, $0.baseAddress, $0.count) }
        guard count > 0 else { return count < 0 && errno == EINTR }
        input += bytes[..<count]
        while let end = input.firstIndex(of: 0x0A) {
            apply(broken: Set(String(decoding: input[..<end], as: UTF8.self).split(separator: " ").map(String.init)))
            input.removeFirst(end + 1)
        }
        return true
    }

    /// Makes the broken targets refuse connections, and lets all others listen. A broken target's socket stays bound, so it can listen
    /// again.
    private mutating func apply(broken: Set<String>) {
        for index in sockets.indices {
            let listens = !broken.contains(sockets[index].name)
            guard listens != sockets[index].isListening else { continue }
            let socket = sockets[index]
            guard (listens ? listen(socket.descriptor, 64) : shutdown(socket.descriptor, Int32(SHUT_RDWR))) == 0 else {
                _ = SystemCalls.write("\(socket.name) cannot \(listens ? "listen" : "stop"): \(systemReason(errno))\n", to: 2)
                continue
            }
            sockets[index].isListening = listens
        }
    }
}
