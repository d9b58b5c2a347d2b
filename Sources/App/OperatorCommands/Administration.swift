import CommandParsing
import FoundationEssentials
import StatusDocuments

/// Sends an operator's command to a node, and prints the outcome.
struct Administration {
    let node: AskedNode
    /// The timeout for the node's response.
    let seconds: Double

    /// Sends the command to the node, and prints the node's confirmation.
    ///
    /// - Parameters:
    ///   - path: the API path, without a query.
    ///   - parameters: the query parameters. Those without a value are left out.
    ///   - body: the request body, in JSON.
    /// - Throws: `CommandFailure` with one line, if the command was refused or its outcome is unknown.
    func perform(_ method: String, _ path: String, _ parameters: [(name: String, value: String?)], body: [UInt8] = []) throws {
        let request = node.request(path + Administration.query(parameters), method: method, body: body)
        print(try Administration.line(HTTPFetch.all([request], within: seconds)[0], of: node))
    }

    /// Builds a query string, with its leading `?`, from the parameters that have a value. Empty if none has one.
    static func query(_ parameters: [(name: String, value: String?)]) -> String {
        let given = parameters.compactMap { name, value in value.map { "\(name)=\(Words.percentEncoded($0))" } }
        return given.isEmpty ? "" : "?" + given.joined(separator: "&")
    }

    /// The user who gives the command: the one who ran sudo, or else the current user.
    static var user: String? {
        let environment: [String: String] = ProcessInfo.processInfo.environment
        return (["SUDO_USER", "USER"].compactMap { environment[$0] } + [ProcessInfo.processInfo.userName]).first { !$0.isEmpty }
    }

    static let unknown = "the outcome is unknown. Run 'quorum-exporter status' before you try again"

    /// The line to print for a successful command. Throws for any other outcome.
    static func line(_ outcome: HTTPOutcome, of node: AskedNode) throws -> String {
        let done = try document(OutcomeDocument.self, outcome, of: node, otherwise: "; " + unknown)
        return done.message.printable + (done.index.map { " (committed at index \($0))" } ?? "")
    }

    /// Decodes a node's response to a query or a command.
    ///
    /// - Parameter consequence: appended to the error message if the node may have got the request, but no valid response came.
    /// - Throws: `CommandFailure` with one line. If the node refuses the request, that line is the node's own message.
    static func document<Document: Decodable>(
        _ type: Document.Type, _ outcome: HTTPOutcome, of node: AskedNode, otherwise consequence: String = ""
    ) throws -> Document {
        guard let document = decoded(type, try body(outcome, of: node, otherwise: consequence)) else {
            throw CommandFailure(description: "\(node.name): something other than quorum-exporter responds there\(consequence)")
        }
        return document
    }

    /// Returns the body of a response with status 200. Otherwise throws as `document` does.
    static func body(_ outcome: HTTPOutcome, of node: AskedNode, otherwise consequence: String = "") throws -> [UInt8] {
        switch outcome {
        case .failed(let reason) where AskedNode.isUnreached(reason): throw CommandFailure(description: node.explanation(of: reason))
        case .failed(let reason): throw CommandFailure(description: "\(node.name): \(reason)\(consequence)")
        case .responded(200, let body): return body
        case .responded(let status, let body):
            guard let error = decoded(ErrorDocument.self, body) else {
                throw CommandFailure(
                    description: node.explanation(ofStatus: status)
                        ?? "\(node.name): responds with \(status); is it a node of this version?")
            }
            throw CommandFailure(description: error.message.printable)
        }
    }

    private static func decoded<Document: Decodable>(_ type: Document.Type, _ body: [UInt8]) -> Document? {
        do {
            return try JSONDecoder().decode(type, from: Data(body))
        } catch {
            // The body comes from another program, so the decoding error would not help the user.
            return nil
        }
    }
}

/// How long a command waits.
struct TimeLimit: ParsableArguments {
    @Option(help: ArgumentHelp("How long to wait for the outcome.", valueName: "seconds"))
    var timeout = 10.0

    init() {}

    func validate() throws { try Self.check(timeout, atMost: 60) }

    static func check(_ timeout: Double, atMost most: Int) throws {
        guard timeout >= 1, timeout <= Double(most) else { throw ValidationError("--timeout: \(timeout) is not from 1 to \(most) seconds") }
    }
}
