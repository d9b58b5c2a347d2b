import ClusterHealth
import ProbeOptions
import ProbeRuntime
import RegularExpressions

/// Goes through the steps of `query_response` on one connection, and finishes the run.
final class QueryResponse {
    private var steps: ArraySlice<Step>
    private let run: ProbeRun
    private let connection: ProbeConnection
    private let tls: TLSOptions
    private let serverName: String
    private var metrics = TCPMetrics()
    /// The received bytes that no step has consumed yet.
    private var buffer: ArraySlice<UInt8> = []
    /// How many bytes at the start of the buffer are known to have no line end.
    private var searched = 0
    private var hasEnded = false
    /// Whether a step has sent data. From then on, failure messages do not quote the response, because the target may echo a password.
    private var hasSent = false
    /// The first line that the current step did not match.
    private var unmatchedLine: [UInt8]?
    /// The match that a background thread has found for the current step.
    private var offloadedMatch: RegularExpressionMatch?

    /// One step of `query_response`. Its parts run in the order of these properties.
    struct Step: Sendable {
        var expect: RegularExpression?
        var expectBytes: [UInt8]?
        /// The labels' values and `send` may refer to the capture groups of `expect`.
        var labels: [Target.Label] = []
        var send: [UInt8] = []
        var startsTLS = false
    }

    private static let maximumLine = 65_536
    private static let maximumLabelValue = 1_024
    private static let linesPerTurn = 128
    /// How much searching is done before yielding to the event loop, measured as bytes times the pattern's program size. A single line that
    /// costs more is searched on another thread.
    private static let costPerTurn = 1 << 17
    private static let mismatch = TargetProblem(reason: "response mismatch")
    private static let newline = UInt8(ascii: "\n")

    init(_ steps: [Step], run: ProbeRun, connection: ProbeConnection, tls: TLSOptions, serverName: String) {
        self.steps = steps[...]
        self.run = run
        self.connection = connection
        self.tls = tls
        self.serverName = serverName
    }

    /// Runs the remaining steps. It is called again after STARTTLS, and discards what was received before the handshake.
    func start() {
        buffer = []
        searched = 0
        run.begin("query_response")
        run.onFinish = { self.run.metrics = self.metrics }
        run.onTimeout = { [self] in
            if unmatchedLine != nil { fail("timed out in the query_response phase, and no line matched expect", got: unmatchedLine) }
        }
        connection.receive { [self] bytes in
            // Copy the buffer, because a slice keeps the bytes before its start alive.
            if buffer.startIndex > 0 { buffer = Array(buffer)[...] }
            buffer += bytes
            advance()
        } end: { [self] in
            hasEnded = true
            advance()
        }
        advance()
    }

    private func advance() {
        while let step = steps.first {
            var reply = step.send
            if let pattern = step.expect {
                guard let match = offloadedMatch.take() ?? matchLine(pattern) else { return }
                reply = match.expand(reply)
                for label in step.labels {
                    let value = run.masking(match.expand(label.value)).utf8.prefix(QueryResponse.maximumLabelValue)
                    metrics.labels.removeAll { $0.name == label.name }
                    metrics.labels.append(Target.Label(name: label.name, value: String(decoding: value, as: UTF8.self)))
                }
            }
            if let expected = step.expectBytes, !matchBytes(expected) { return }
            steps.removeFirst()
            unmatchedLine = nil
            if !reply.isEmpty {
                hasSent = true
                connection.send(reply + [QueryResponse.newline])
            }
            if step.startsTLS { return connection.startTLS(tls, serverName: serverName) { _ in self.start() } }
        }
        run.succeed()
    }

    /// Skips lines until one matches.
    ///
    /// - Returns: nil when the run has failed, or `advance` will be called again.
    private func matchLine(_ pattern: RegularExpression) -> RegularExpressionMatch? {
        var spent = 0
        for _ in 0..<QueryResponse.linesPerTurn where spent < QueryResponse.costPerTurn {
            guard let line = takeLine() else {
                if buffer.count >= QueryResponse.maximumLine {
                    fail("a line is longer than 64 KiB", got: nil)
                } else if hasEnded {
                    metrics.failedDueToRegex = true
                    if unmatchedLine == nil { failAsClosed() } else { fail("no line matched expect", got: unmatchedLine) }
                }
                return nil
            }
            let cost = pattern.programSize * line.count
            guard cost <= QueryResponse.costPerTurn else {
                offloadSearch(for: pattern, in: line, cost: cost)
                return nil
            }
            spent += cost
            if let match = pattern.firstMatch(in: line) { return match }
            unmatchedLine = unmatchedLine ?? line
        }
        connection.pause()
        run.later(resume)
        return nil
    }

    private func offloadSearch(for pattern: RegularExpression, in line: [UInt8], cost: Int) {
        connection.pause()
        run.offload(cost: cost) {
            pattern.firstMatch(in: line)
        } then: { [self] match in
            if match == nil { unmatchedLine = unmatchedLine ?? line }
            offloadedMatch = match
            resume()
        }
    }

    private func resume() {
        connection.resume()
        advance()
    }

    /// Takes the next line from the buffer, without its LF or CRLF. The connection's last line needs neither.
    private func takeLine() -> [UInt8]? {
        let view = buffer.prefix(QueryResponse.maximumLine)
        let end = view.dropFirst(searched).firstIndex(of: QueryResponse.newline)
        guard end != nil || (hasEnded && (1..<QueryResponse.maximumLine).contains(view.count)) else {
            searched = view.count
            return nil
        }
        var line = Array(view[..<(end ?? view.endIndex)])
        buffer = buffer.dropFirst(line.count + (end == nil ? 0 : 1))
        searched = 0
        if line.last == UInt8(ascii: "\r") { line.removeLast() }
        return line
    }

    /// Consumes the expected bytes, and returns true once all have arrived. They may come in several packets.
    private func matchBytes(_ expected: [UInt8]) -> Bool {
        let received = Array(buffer.prefix(expected.count))
        if received == expected {
            buffer = buffer.dropFirst(expected.count)
            return true
        }
        if !expected.starts(with: received) {
            metrics.failedDueToBytes = received.count == expected.count
            fail("the response differs from expect_bytes", got: received)
        } else if hasEnded {
            failAsClosed()
        }
        return false
    }

    private func fail(_ cause: String, got bytes: [UInt8]?) {
        let quote = hasSent ? nil : bytes.map { "; got \(ProbeResult.quote($0))" }
        run.fail(QueryResponse.mismatch, "step \(steps.startIndex + 1): \(cause)\(quote ?? "")")
    }

    private func failAsClosed() {
        run.fail(TargetProblem(.closed), "step \(steps.startIndex + 1): the server closed the connection before the expected response")
    }
}

extension QueryResponse.Step {
    init(_ options: OptionSection) throws(OptionError) {
        self.init(
            expect: try options.regularExpression("expect"), expectBytes: try options.bytes("expect_bytes"),
            send: try options.bytes("send") ?? [], startsTLS: try options.bool("starttls") ?? false)
        if expect != nil, expectBytes != nil { throw options.error("expect_bytes", "cannot be combined with expect") }
        for label in try options.sections("labels") {
            let name = try label.string("name") ?? ""
            let isWord = name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") }
            if !isWord || name.first?.isNumber != false || name.hasPrefix("__") { label.unusable("name", "is not a valid label name") }
            labels.append(Target.Label(name: name, value: try label.string("value") ?? ""))
        }
    }
}
