import ClusterHealth
import ProbeHTTP
import ProbeRuntime
import RegularExpressions

/// Goes through the steps of `query_response` on a WebSocket, and finishes the run. Each `expect` tests the next whole message.
final class WebSocketDialogue {
    private var steps: ArraySlice<QueryResponse.Step>
    private let run: ProbeRun
    private let connection: ProbeConnection
    /// The bytes that arrived right after the handshake's response.
    private let received: [UInt8]
    private var frames: WebSocketFrames = WebSocketFrames()
    private var hasEnded: Bool = false
    /// Whether a step has sent data. From then on, failure messages do not quote the response, because the target may echo a password.
    private var hasSent: Bool = false

    /// The probe closes with the code 1000, so that the server logs no error. Source: RFC 6455, §7.4.1.
    private static let normalClosure: [UInt8] = [0x03, 0xE8]

    init(_ steps: [QueryResponse.Step], run: ProbeRun, connection: ProbeConnection, received: [UInt8]) {
        self.steps = steps[...]
        self.run = run
        self.connection = connection
        self.received = received
    }

    func start() {
        run.onTimeout = { [self] in fail(.silent, "timed out before the expected message") }
        connection.receive(receive) { [self] in
            hasEnded = true
            advance()
        }
        receive(received)
    }

    private func receive(_ bytes: [UInt8]) {
        guard frames.append(bytes) else { return run.giveUp("other responses leave no memory for such a large message") }
        advance()
    }

    private func advance() {
        while let step = steps.first {
            if let pattern = step.expect {
                if let message = nextMessage() { match(message, with: pattern, reply: step.send) }
                return
            }
            endStep(sending: step.send)
        }
        connection.send(WebSocketFrames.frame(.close, Self.normalClosure))
        run.succeed()
    }

    /// Returns the next whole message, and responds to pings. Returns nil if the run has failed, or if more bytes are needed.
    private func nextMessage() -> [UInt8]? {
        // Only the latest ping needs a pong, so a flood costs little. Source: RFC 6455, §5.5.3.
        var ping: [UInt8]?
        defer { if let ping { connection.send(WebSocketFrames.frame(.pong, ping)) } }
        do {
            while let event = try frames.next() {
                switch event {
                case .message(let message): return message
                case .ping(let payload): ping = payload
                case .close(let code):
                    let named: String = code.map { " with code \($0)" } ?? ""
                    fail(TargetProblem(.closed), "the server closed the WebSocket\(named) before the expected message")
                    return nil
                }
            }
            if hasEnded { fail(TargetProblem(.closed), "the server closed the connection before the expected message") }
        } catch {
            fail(error.problem, error.detail)
        }
        return nil
    }

    private func match(_ message: [UInt8], with pattern: RegularExpression, reply: [UInt8]) {
        connection.pause()
        run.offload(cost: pattern.programSize * message.count) {
            pattern.firstMatch(in: message)
        } then: { [self] match in
            guard let match else {
                let quote: String = hasSent ? "" : "; got \(ProbeResult.quote(message))"
                return fail(TargetProblem(reason: "response mismatch"), "the message does not match expect\(quote)")
            }
            endStep(sending: match.expand(reply))
            run.later { [self] in
                connection.resume()
                advance()
            }
        }
    }

    private func endStep(sending reply: [UInt8]) {
        steps.removeFirst()
        guard !reply.isEmpty else { return }
        hasSent = true
        // Send a binary frame if necessary, because a server must refuse text that is not UTF-8.
        connection.send(WebSocketFrames.frame(String(validating: reply, as: UTF8.self) == nil ? .binary : .text, reply))
    }

    private func fail(_ problem: TargetProblem, _ cause: String) { run.fail(problem, "step \(steps.startIndex + 1): \(cause)") }
}
