public import CommandParsing
import FoundationEssentials
import Glibc
import StatusDocuments

/// `quorum-exporter status`.
public struct StatusCommand: ParsableCommand {
    public static let configuration = CommandConfiguration(
        commandName: "status", abstract: "Shows the cluster's state and its problems, as one node sees them.",
        discussion: """
            Without --url or a socket, it asks http://127.0.0.1:\(defaultPort). Exits with 1 when the node does not respond or knows of no \
            leader.
            """)

    /// A node's default web port.
    package static let defaultPort = 10_310

    @OptionGroup var web: WebOptions
    @OptionGroup var options: NodeOptions
    @OptionGroup var output: OutputOptions

    /// The timeout for the node's response.
    static let budgetSeconds = 5.0

    public init() {}

    public func run() throws {
        let node = try asked()
        let text = try ClusterText.asked(of: node)
        try output.write(text.status, or: text.summary)
        if text.status.leader == nil { throw ExitCode.failure }
    }

    private func asked() throws -> AskedNode {
        if let node = try web.node() {
            guard !options.isGiven else { throw ValidationError("--url and a socket are two ways to the node; give one") }
            return node
        }
        // Prefer the admin socket, which works even if the web port needs TLS or a password.
        let hasSocket = unsafe access(options.socketPath(), R_OK | W_OK) == 0
        if options.isGiven || hasSocket { return try options.node() }
        return try AskedNode.at(url: "http://127.0.0.1:\(StatusCommand.defaultPort)")
    }
}

extension ClusterText {
    /// Fetches a node's status, its view and its worst targets.
    /// - Throws: `StatusUnavailable`.
    static func asked(of node: AskedNode) throws -> ClusterText {
        let requests = ["/api/v1/status", "/api/v1/view?proven=false", TargetsText.worst].map { node.request($0) }
        let outcomes = HTTPFetch.all(requests, within: StatusCommand.budgetSeconds)
        guard let status = DocumentReader.document(StatusDocument.self, outcomes[0]) else {
            throw StatusUnavailable(node: node, outcome: outcomes[0])
        }
        let view: ViewDocument? = DocumentReader.document(ViewDocument.self, outcomes[1])
        return ClusterText(
            status: status, view: view, colour: .standard(ProcessInfo.processInfo.environment),
            nowMilliseconds: AskedNode.wallMilliseconds(by: view),
            targets: DocumentReader.document(TargetsDocument.self, outcomes[2]))
    }
}

/// The node gave no status.
struct StatusUnavailable: Error, CustomStringConvertible {
    let node: AskedNode
    let outcome: HTTPOutcome

    var description: String {
        switch outcome {
        case .failed(let reason): return node.explanation(of: reason)
        case .responded(200, _): return "\(node.name): something other than quorum-exporter responds there"
        case .responded(let status, _): return node.explanation(ofStatus: status) ?? "\(node.name): responds with \(status)"
        }
    }
}
