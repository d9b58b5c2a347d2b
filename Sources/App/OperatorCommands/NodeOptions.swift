import CommandParsing
import ExporterConfiguration
import Foundation
import Glibc
import SystemIO

/// Which node a command talks to.
struct NodeOptions: ParsableArguments {
    @Option(
        name: "admin.socket",
        help: ArgumentHelp(
            "The node's socket. Default: QUORUM_ADMIN_SOCKET, or admin.sock in the storage path.", valueName: "file"))
    var adminSocket: String?

    @Option(
        name: "storage.path",
        help: ArgumentHelp(
            "The node's storage path. Default: QUORUM_STORAGE_PATH, or data/, or that of the installed service.", valueName: "directory"))
    var storagePath: String?

    init() {}

    /// Whether `--admin.socket` or `--storage.path` is given.
    var isGiven: Bool { adminSocket != nil || storagePath != nil }

    /// The path of the node's admin socket.
    /// - Parameter environment: all variables.
    func socketPath(_ environment: [String: String] = ProcessInfo.processInfo.environment) -> String {
        NodeOptions.socketPath(adminSocket: adminSocket, storagePath: storagePath, environment)
    }

    /// The node's storage path; nil when only a socket is named.
    func storage(_ environment: [String: String] = ProcessInfo.processInfo.environment) -> String? {
        if let storagePath { return storagePath }
        guard adminSocket == nil else { return nil }
        if let storage = environment["QUORUM_STORAGE_PATH"], !storage.isEmpty { return storage }
        guard environment["QUORUM_ADMIN_SOCKET", default: ""].isEmpty else { return nil }
        return String(socketPath(environment).dropLast("admin.sock".count))
    }

    /// The storage path of the service that the Debian package installs.
    static let serviceStorage = "/var/lib/quorum-exporter"

    static func socketPath(
        adminSocket: String?, storagePath: String?, _ environment: [String: String],
        exists: (String) -> Bool = { unsafe access($0, F_OK) == 0 }
    ) -> String {
        if let adminSocket { return adminSocket }
        if let storagePath { return NodeConfiguration.adminSocketPath(inStorage: storagePath) }
        if let socket = environment["QUORUM_ADMIN_SOCKET"], !socket.isEmpty { return socket }
        if let storage = environment["QUORUM_STORAGE_PATH"], !storage.isEmpty {
            return NodeConfiguration.adminSocketPath(inStorage: storage)
        }
        let isService = !exists("data/") && exists(serviceStorage)
        return NodeConfiguration.adminSocketPath(inStorage: isService ? serviceStorage : "data/")
    }

    /// A hint on how to reach the installed service. Empty unless the command has chosen a `data/` in the current directory over the
    /// service's storage path. A command never falls back to the service by itself, because it may be meant for a stopped test node.
    private var serviceHint: String {
        let withoutData: String = Self.socketPath(adminSocket: adminSocket, storagePath: storagePath, ProcessInfo.processInfo.environment) {
            unsafe $0 == Self.serviceStorage && access($0, F_OK) == 0
        }
        return withoutData == socketPath() ? "" : "For the installed service, repeat the command with --storage.path \(Self.serviceStorage)"
    }

    /// The node behind the socket.
    func node() throws -> AskedNode {
        let path = socketPath()
        do {
            return AskedNode(name: path, endpoint: try HTTPEndpoint.socket(path: path), path: "", isSocket: true, hint: serviceHint)
        } catch {
            throw ValidationError("--admin.socket: \(error)")
        }
    }
}

/// The node that a command sends its requests to.
struct AskedNode: Sendable {
    /// The node's name in messages: its socket path or URL.
    let name: String
    let endpoint: HTTPEndpoint
    /// The prefix of every request path. It is empty, or begins with `/`.
    let path: String
    let isSocket: Bool
    /// A hint for error messages that says how to reach another node, which the user may have meant. Empty if there is no such node.
    var hint: String = ""

    func request(_ path: String, method: String = "GET", body: [UInt8] = []) -> HTTPRequest {
        HTTPRequest(endpoint: endpoint, path: self.path + path, method: method, body: body)
    }

    /// Whether this failure means that no connection was made, so that the node cannot have got the request.
    static func isUnreached(_ reason: String) -> Bool {
        [ENOENT, ECONNREFUSED, EACCES, ENOTSOCK, ENOTDIR, EAGAIN].contains { systemReason($0) == reason }
    }

    /// Explains why the node did not respond, and what the user should check.
    func explanation(of reason: String) -> String {
        guard isSocket else {
            let isRefused = reason == systemReason(ECONNREFUSED)
            return isRefused ? "\(name): no node responds there. --url or --storage.path says where another one is" : "\(name): \(reason)"
        }
        switch reason {
        case systemReason(ENOENT), systemReason(ECONNREFUSED):
            guard hint.isEmpty else { return "\(name): no node listens there. \(hint)" }
            return "\(name): no node listens there; is it running, and are --storage.path or --admin.socket those of 'serve'?"
        case HTTPFetch.noResponse: return "\(name): \(reason). The node hangs or is overloaded. Ask another node, or restart this one"
        case systemReason(EACCES): return "\(name): \(reason): only the user that runs the node may use its socket"
        default: return "\(name): \(reason)"
        }
    }
}

/// The failure of a command, with a one-line message.
package struct CommandFailure: Error, CustomStringConvertible {
    package let description: String

    package init(description: String) { self.description = description }
}
