import Foundation
import OperatorCommands

/// The node of a container, as a command sees it that `docker exec` or `kubectl exec` has started there. Both have the same variables.
enum ContainerNode {
    /// The flags of `serve`. Nil unless the first process of this PID namespace is a node.
    static var arguments: [String]? {
        guard let bytes = FileManager.default.contents(atPath: "/proc/1/cmdline") else { return nil }
        // A zero ends each word.
        let words: [String] = bytes.split(separator: 0, omittingEmptySubsequences: false).dropLast().map {
            String(decoding: $0, as: UTF8.self)
        }
        guard words.first?.split(separator: "/").last == "quorum-exporter" else { return nil }
        let command: [String] = CommandRouting.withCommand(Array(words.dropFirst()))
        return command.first == "serve" ? Array(command.dropFirst()) : nil
    }
}
