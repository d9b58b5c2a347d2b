public import ArgumentParser
import FoundationEssentials
import Glibc
import StatusDocuments

/// `quorum-exporter status`.
public struct StatusCommand: ParsableCommand {
    public static let configuration = CommandConfiguration(
        commandName: "status", abstract: "Says whether all is well, as a node sees it.",
        discussion: "Exits with 1 when the node does not respond or knows of no leader.")

    /// The web port of a node without options.
    package static let defaultPort = 10_310

    @Option(
        help: ArgumentHelp(
            "Where the node's pages are, over HTTP. Default: http://127.0.0.1:\(StatusCommand.defaultPort), unless a socket is given.",
            valueName: "url"))
    public var url: String?

    @OptionGroup var options: NodeOptions
    @OptionGroup var output: OutputOptions

    /// Within this the answer must be there.
    static let budgetSeconds = 5.0

    public init() {}

    public func run() throws {
        let node = try asked()
        let text = try ClusterText.asked(of: node)
        try output.write(text.status, or: text.summary)
        if text.status.leader == nil { throw ExitCode.failure }
    }

    private func asked() throws -> AskedNode {
        if let url {
            guard !options.isGiven else { throw ValidationError("--url and a socket are two ways to the node; give one") }
            return try AskedNode.at(url: url)
        }
        // The socket also answers where the web port wants TLS or a password.
        let hasSocket = unsafe access(options.socketPath(), R_OK | W_OK) == 0
        if options.isGiven || hasSocket { return try options.node() }
        return try AskedNode.at(url: "http://127.0.0.1:\(StatusCommand.defaultPort)")
    }
}

extension ClusterText {
    /// Asks a node.
    /// - Throws: `StatusUnavailable`.
    static func asked(of node: AskedNode) throws -> ClusterText {
        let requests = ["/api/v1/status", "/api/v1/view?proven=false", TargetsText.worst].map { node.request($0) }
        let outcomes = HTTPFetch.all(requests, within: StatusCommand.budgetSeconds)
        guard let status = DocumentReader.document(StatusDocument.self, outcomes[0]) else {
            throw StatusUnavailable(node: node, outcome: outcomes[0])
        }
        return ClusterText(
            status: status, view: DocumentReader.document(ViewDocument.self, outcomes[1]),
            colour: .standard(ProcessInfo.processInfo.environment), nowMilliseconds: SystemCalls.wallMilliseconds(),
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
        case .answered(200, _): return "\(node.name): something other than quorum-exporter responds there"
        case .answered(400, _), .answered(401, _):
            return "\(node.name): wants TLS or a password; on the node's own machine give --storage.path instead"
        case .answered(let status, _): return "\(node.name): responds with \(status)"
        }
    }
}

/// A URL without TLS, taken apart.
struct PlainURL: Equatable {
    let host: String
    let port: UInt16
    /// Empty, or begins with `/` and does not end with one.
    let path: String

    /// Nil for anything but `http://host`, `http://host:port` and a path after them.
    init?(_ text: String) {
        guard text.hasPrefix("http://") else { return nil }
        var rest = text.dropFirst("http://".count)
        while rest.hasSuffix("/") { rest = rest.dropLast() }
        let authority = rest.prefix { $0 != "/" }
        let path = rest.dropFirst(authority.count)
        guard path.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }), !authority.contains("@") else { return nil }
        let portStart = authority.hasSuffix("]") ? nil : authority.lastIndex(of: ":")
        var host = authority[..<(portStart ?? authority.endIndex)]
        if host.hasPrefix("["), host.hasSuffix("]") { host = host.dropFirst().dropLast() }
        let digits = portStart.map { authority[authority.index(after: $0)...] } ?? "80"
        guard !host.isEmpty, let port = UInt16(digits), port > 0 else { return nil }
        self.host = String(host)
        self.port = port
        self.path = String(path)
    }
}
