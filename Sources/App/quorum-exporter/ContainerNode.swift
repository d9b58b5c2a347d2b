import ExporterConfiguration
import Foundation
import OperatorCommands

/// The node of a container, as a command sees it that `docker exec` or `kubectl exec` has started there.
enum ContainerNode {
    /// The flags of `serve`. Nil unless the first process of this PID namespace is a node, or has started one for `docker run --init`.
    ///
    /// Also nil if this command was given other options in its variables, because the node's flags would override those.
    static var arguments: [String]? {
        guard var command = words(in: "cmdline") else { return nil }
        if command.dropFirst().first == "--" { command.removeFirst(2) }
        guard command.first?.split(separator: "/").last == "quorum-exporter", hasSameOptions else { return nil }
        let routed: [String] = CommandRouting.withCommand(Array(command.dropFirst()))
        return routed.first == "serve" ? Array(routed.dropFirst()) : nil
    }

    /// Only the node's own user may read its variables. For another user, they count as the same.
    private static var hasSameOptions: Bool {
        guard let variables = words(in: "environ") else { return true }
        let own: [String: String] = ProcessInfo.processInfo.environment
        return InstalledService.options(in: own).allSatisfy { variables.contains("\($0)=\(own[$0] ?? "")") }
    }

    private static func words(in file: String) -> [String]? {
        // A zero ends each word.
        FileManager.default.contents(atPath: "/proc/1/\(file)")?.split(separator: 0, omittingEmptySubsequences: false).dropLast().map {
            String(decoding: $0, as: UTF8.self)
        }
    }
}
