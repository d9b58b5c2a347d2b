import Glibc
import OperatorCommands

/// The open connections of the demo's HTTP targets. Each connection gets a response after its target's delay, whatever the request is.
struct DemoRequests {
    private var waiting: [(descriptor: CInt, due: Double, status: String)] = []
    private var unreliableCount: Int = 0

    private static let maximumCount = 256
    /// How long a connection may stay without a request after its response was due.
    private static let timeoutSeconds = 5.0
    /// The unreliable target fails one in this many requests. The failures thus rotate among the three probers, and no prober sees two in a
    /// row.
    private static let failureSpacing: Int = 5

    /// The timeout for `poll`: the milliseconds until the next response is due, or -1 if no connection waits.
    var pollTimeout: CInt { waiting.map(\.due).min().map { CInt(max(5, 1_000 * ($0 - SystemCalls.monotonicSeconds()))) } ?? -1 }

    /// Takes ownership of a connection, and schedules its response. The delay varies, so that the probers' latencies differ.
    mutating func add(_ descriptor: CInt, delaySeconds: Double, mayFail: Bool) {
        if mayFail { unreliableCount = (unreliableCount + 1) % DemoRequests.failureSpacing }
        let status: String = mayFail && unreliableCount == 0 ? "500 Internal Server Error" : "200 OK"
        if waiting.count == DemoRequests.maximumCount { close(waiting.removeFirst().descriptor) }
        waiting.append((descriptor, SystemCalls.monotonicSeconds() + delaySeconds * .random(in: 0.8...1.2), status))
    }

    mutating func respond() {
        let now = SystemCalls.monotonicSeconds()
        waiting.removeAll { descriptor, due, status in
            guard due <= now else { return false }
            // Closing with an unread request would reset the connection.
            var request = [UInt8](repeating: 0, count: 8_192)
            let count = unsafe recv(descriptor, &request, request.count, CInt(MSG_DONTWAIT))
            if count < 0, errno == EAGAIN, now < due + DemoRequests.timeoutSeconds { return false }
            let response: String = "HTTP/1.1 \(status)\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
            if count > 0 { _ = unsafe send(descriptor, response, response.utf8.count, CInt(MSG_NOSIGNAL)) }
            close(descriptor)
            return true
        }
    }
}
