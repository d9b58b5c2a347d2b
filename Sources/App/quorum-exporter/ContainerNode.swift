import ExporterConfiguration
import Foundation
import OperatorCommands

/// Finds a container's node from a command that `docker exec` or `kubectl exec` has started in that container.
enum ContainerNode {
    /// Gives this process the node's variables and working directory, which an entrypoint script may have set.
    ///
    /// - Parameter notes: gets a line that says whether the node is checked.
    /// - Returns: the flags of `serve`. Nil unless the first process of this PID namespace is a node of the same user, or has started one
    ///   for `docker run --init`. Also nil if this command was given other options in its variables, because the node's flags would
    ///   override those.
    static func enter(notes: inout [String]) -> [String]? {
        guard let arguments else { return nil }
        let own: [String: String] = ProcessInfo.processInfo.environment
        if let variables, InstalledService.options(in: own).contains(where: { variables[$0] != own[$0] }) { return nil }
        // With CAP_SYS_ADMIN alone, another user may read the variables, but may not enter the directory.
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

    /// Nil if this process may not read them.
    private static var variables: [String: String]? {
        words(in: "environ")?.reduce(into: [:]) { variables, word in
            if let equals = word.firstIndex(of: "=") { variables[String(word[..<equals])] = String(word[equals...].dropFirst()) }
        }
    }

    private static func words(in file: String) -> [String]? {
        // A zero ends each word.
        FileManager.default.contents(atPath: "/proc/1/\(file)")?.split(separator: 0, omittingEmptySubsequences: false).dropLast().map {
            String(decoding: $0, as: UTF8.self)
        }
    }
}
