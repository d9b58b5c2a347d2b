import ExporterConfiguration
import Foundation
import OperatorCommands

/// Finds a container's node from a command that `docker exec` or `kubectl exec` has started in that container.
enum ContainerNode {
    /// Gives this process the node's environment variables and working directory, which an entrypoint script may have set.
    ///
    /// The node must be PID 1, or have been started by the init process of `docker run --init`. It must also run as the same user as this
    /// command. The node is ignored if this command's variables set different options, because the node's flags would override those.
    ///
    /// - Parameter notes: gets a line that says whether the node is checked, unless no node is found or the node is ignored.
    /// - Returns: the node's flags for `serve`, or nil if no node is found, or if the node is ignored or runs as another user.
    static func enter(notes: inout [String]) -> [String]? {
        guard let arguments = arguments(of: 1) else { return nil }
        let own: [String: String] = ProcessInfo.processInfo.environment
        if let variables, InstalledService.options(in: own).contains(where: { variables[$0] != own[$0] }) { return nil }
        // Either step can fail if the node runs as another user. With only CAP_SYS_ADMIN, this process can read the node's variables, but
        // cannot enter its working directory.
        guard let variables, FileManager.default.changeCurrentDirectoryPath("/proc/1/cwd") else {
            notes.append("warning: this container's node was not checked, because it runs as another user")
            return nil
        }
        for (name, value) in variables { _ = unsafe setenv(name, value, 1) }
        notes.append("checked the flags and variables of this container's node")
        return arguments
    }

    /// Whether any process of this PID namespace is a node.
    static var isAnyRunning: Bool {
        let entries: [String] = (try? FileManager.default.contentsOfDirectory(atPath: "/proc")) ?? []
        return entries.compactMap { Int($0) }.contains { pid in
            // Compare the name first, because reading the command line of a process that hangs on a disk can block.
            FileManager.default.contents(atPath: "/proc/\(pid)/comm") == Data("quorum-exporter\n".utf8) && arguments(of: pid) != nil
        }
    }

    private static func arguments(of pid: Int) -> [String]? {
        guard var command = words(in: "cmdline", of: pid) else { return nil }
        if command.dropFirst().first == "--" { command.removeFirst(2) }
        guard command.first?.split(separator: "/").last == "quorum-exporter" else { return nil }
        let routed: [String] = CommandRouting.withCommand(Array(command.dropFirst()))
        return routed.first == "serve" ? Array(routed.dropFirst()) : nil
    }

    /// The environment variables of PID 1, or nil if this process may not read them.
    private static var variables: [String: String]? {
        words(in: "environ", of: 1)?.reduce(into: [:]) { variables, word in
            if let equals = word.firstIndex(of: "=") { variables[String(word[..<equals])] = String(word[equals...].dropFirst()) }
        }
    }

    private static func words(in file: String, of pid: Int) -> [String]? {
        // Each entry in these files ends with a NUL byte.
        let bytes: Data? = FileManager.default.contents(atPath: "/proc/\(pid)/\(file)")
        return bytes?.split(separator: 0, omittingEmptySubsequences: false).dropLast().map { String(decoding: $0, as: UTF8.self) }
    }
}
