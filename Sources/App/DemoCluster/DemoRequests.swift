import Glibc
import OperatorCommands

/// The open connections of the demo's HTTP targets. Each gets status 200 when its time comes, whatever it asks for.
struct DemoRequests {
    private var waiting: [(descriptor: CInt, due: Double)] = []

    private static let maximumCount = 256
    /// How long after its time a connection may still be without a request.
    private static let timeoutSeconds = 5.0
    private static let response = "HTTP/1.1 200 OK\r\nContent-Length: 3\r\nConnection: close\r\n\r\nok\n"

    /// For `poll`: the milliseconds until `respond` has work, or -1.
    var pollTimeout: CInt { waiting.map(\.due).min().map { CInt(max(5, 1_000 * ($0 - SystemCalls.monotonicSeconds()))) } ?? -1 }

    /// Takes over the descriptor. The delay varies, so that the probers' latencies differ.
    mutating func add(_ descriptor: CInt, delaySeconds: Double) {
        if waiting.count == DemoRequests.maximumCount { close(waiting.removeFirst().descriptor) }
        waiting.append((descriptor, SystemCalls.monotonicSeconds() + delaySeconds * .random(in: 0.8...1.2)))
    }

    mutating func respond() {
        let now = SystemCalls.monotonicSeconds()
        waiting.removeAll { descriptor, due in
            guard due <= now else { return false }
            // Closing with an unread request would reset the connection.
            var request = [UInt8](repeating: 0, count: 8_192)
            let count = unsafe recv(descriptor, &request, request.count, CInt(MSG_DONTWAIT))
            if count < 0, errno == EAGAIN, now < due + DemoRequests.timeoutSeconds { return false }
            if count > 0 { _ = unsafe send(descriptor, DemoRequests.response, DemoRequests.response.utf8.count, CInt(MSG_NOSIGNAL)) }
            close(descriptor)
            return true
        }
    }
}
