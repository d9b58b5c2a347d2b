import CommandParsing
import FoundationEssentials
import StatusDocuments

/// Asks a node to change something, and says what came of it.
struct Administration {
    let node: AskedNode
    /// Within this the node must have answered.
    let seconds: Double

    /// - Parameters:
    ///   - path: of the API, without a query.
    ///   - parameters: of the query; those without a value are left out.
    ///   - body: in JSON.
    /// - Throws: `CommandFailure` with one line: refused, or not known whether done.
    func perform(_ method: String, _ path: String, _ parameters: [(name: String, value: String?)], body: [UInt8] = []) throws {
        let request = node.request(path + Administration.query(parameters), method: method, body: body)
        print(try Administration.line(HTTPFetch.all([request], within: seconds)[0], of: node))
    }

    /// The parameters that have a value, with a question mark before them; empty without any.
    static func query(_ parameters: [(name: String, value: String?)]) -> String {
        let given = parameters.compactMap { name, value in value.map { "\(name)=\(Words.percentEncoded($0))" } }
        return given.isEmpty ? "" : "?" + given.joined(separator: "&")
    }

    /// Who gives a command: the user who ran sudo, or this one.
    static var user: String? {
        let environment: [String: String] = ProcessInfo.processInfo.environment
        return (["SUDO_USER", "USER"].compactMap { environment[$0] } + [ProcessInfo.processInfo.userName]).first { !$0.isEmpty }
    }

    static let unknown = "the outcome is unknown. Run 'quorum-exporter status' before you try again"

    /// What to print when it was done.
    static func line(_ outcome: HTTPOutcome, of node: AskedNode) throws -> String {
        let done = try document(OutcomeDocument.self, outcome, of: node, otherwise: "; " + unknown)
        return done.message.printable + (done.index.map { " (committed at index \($0))" } ?? "")
    }

    /// A node's answer to a question or a command.
    ///
    /// - Parameter consequence: for the end of a message, when the node may have got the request and its answer did not come.
    /// - Throws: `CommandFailure` with one line, which is the node's own where it refuses.
    static func document<Document: Decodable>(
        _ type: Document.Type, _ outcome: HTTPOutcome, of node: AskedNode, otherwise consequence: String = ""
    ) throws -> Document {
        guard let document = decoded(type, try body(outcome, of: node, otherwise: consequence)) else {
            throw CommandFailure(description: "\(node.name): something other than quorum-exporter responds there\(consequence)")
        }
        return document
    }

    /// The body of a 200; otherwise as `document`.
    static func body(_ outcome: HTTPOutcome, of node: AskedNode, otherwise consequence: String = "") throws -> [UInt8] {
        switch outcome {
        case .failed(let reason) where AskedNode.isUnreached(reason): throw CommandFailure(description: node.explanation(of: reason))
        case .failed(let reason): throw CommandFailure(description: "\(node.name): \(reason)\(consequence)")
        case .answered(200, let body): return body
        case .answered(let status, let body):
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
            // Somebody else's document: to the reader it says nothing.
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
