import FoundationEssentials
import Glibc
import OperatorCommands
import SystemIO

/// Stands in for a Slack webhook: receives Alertmanager's notifications, and extracts their texts.
final class DemoNotifications {
    private let listener: CInt
    let port: UInt16

    /// The timeout for reading a notification once its sender has connected. The sender is on this machine.
    private static let timeoutSeconds = 0.5
    private static let maximumBytes = 1 << 20

    /// The fields of a Slack message that the demo shows.
    private struct Message: Decodable {
        let attachments: [Attachment]

        struct Attachment: Decodable {
            let title: String
            let text: String
        }
    }

    /// Listens on a free loopback port.
    ///
    /// - Throws: `DemoError.cannotStart` when the system has no port left.
    init() throws(DemoError) {
        guard let listener = LoopbackSocket.bound(), listen(listener, 16) == 0 else {
            throw .cannotStart("the receiver of notifications", reason: systemReason(errno))
        }
        self.listener = listener
        port = LoopbackSocket.port(of: listener)
    }

    deinit { close(listener) }

    /// The notifications that have arrived since the last call, each as its title and the lines of its text.
    func received() -> [[String]] {
        var all: [[String]] = []
        for _ in 0..<16 {
            let connection = accept(listener, nil, nil)
            guard connection >= 0 else { break }
            all += DemoNotifications.receive(from: connection)
            close(connection)
        }
        return all
    }

    private static func receive(from connection: CInt) -> [[String]] {
        let deadline = SystemCalls.monotonicSeconds() + timeoutSeconds
        var request: [UInt8] = []
        while request.count < maximumBytes {
            if let body = body(of: request) {
                _ = SystemCalls.write("HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok", to: connection)
                return texts(body)
            }
            guard SystemCalls.waitForInput(connection, atMost: deadline - SystemCalls.monotonicSeconds()) else { break }
            var part = [UInt8](repeating: 0, count: 1 << 16)
            let count = unsafe part.withUnsafeMutableBytes { unsafe read(connection, $0.baseAddress, $0.count) }
            guard count > 0 else { break }
            request += part[..<count]
        }
        return []
    }

    /// Returns the body of an HTTP request, or nil while the request is incomplete.
    static func body(of request: [UInt8]) -> ArraySlice<UInt8>? {
        guard let end = request.firstRange(of: Array("\r\n\r\n".utf8)) else { return nil }
        let head = String(decoding: request[..<end.lowerBound], as: UTF8.self).lowercased()
        let length = head.split(separator: "\r\n").first { $0.hasPrefix("content-length:") }?.split(separator: " ").last
        guard let length = length.flatMap({ Int($0) }), length >= 0 else { return [] }
        return request.count - end.upperBound >= length ? request[end.upperBound...].prefix(length) : nil
    }

    private static func texts(_ body: ArraySlice<UInt8>) -> [[String]] {
        do {
            return try JSONDecoder().decode(Message.self, from: Data(body)).attachments.map { attachment in
                [attachment.title] + attachment.text.split(separator: "\n").map(String.init)
            }
        } catch {
            // The request is not a notification, so another program must have sent it.
            return []
        }
    }
}
