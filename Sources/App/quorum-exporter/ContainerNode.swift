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
    /// - Parameter notes: gets a line that says whether the node is checked.
    /// - Returns: the node's flags for `serve`, or nil if no node is found or the node is ignored.
    static func enter(notes: inout [String]) -> [String]? {
        guard let arguments else { return nil }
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

    private static var arguments: [String]? {
        guard var command = words(in: "cmdline") else { return nil }
        if command.dropFirst().first == "--" { command.removeFirst(2) }
        guard command.first?.split(separator: "/").last == "quorum-exporter" else { return nil }
        let routed: [String] = CommandRouting.withCommand(Array(command.dropFirst()))
        return routed.first == "serve" ? Array(routed.dropFirst()) : nil
    }

    /// The environment variables of PID 1, or nil if this process may not read them.
    private static var variables: [String: String]? {
        words(in: "environ")?.reduce(into: [:]) { variables, word in
            if let equals = word.firstIndex(of: "=") { variables[String(word[..<equals])] = String(word[equals...].dropFirst()) }
        }
    }

    private static func words(in file: String) -> [String]? {
        // Each entry in these files ends with a NUL byte.
        FileManager.default.contents(atPath: "/proc/1/\(file)")?.split(separator: 0, omittingEmptySubsequences: false).dropLast().map {
            String(decoding: $0, as: UTF8.self)
        }
    }
}
