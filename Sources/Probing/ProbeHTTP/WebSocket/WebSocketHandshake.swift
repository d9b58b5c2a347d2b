import Addresses
import ClusterHealth
import Foundation
import ProbeRuntime

/// The request that opens one WebSocket, and the check of its response. Source: RFC 6455, §4.1.
public struct WebSocketHandshake {
    private let key: String
    private let expectedAccept: String

    /// The headers that a module may not set, in lower case. The handshake sets them itself, or does not support what they announce.
    public static let ownHeaders: Set<String> = [
        "upgrade", "connection", "sec-websocket-key", "sec-websocket-version", "sec-websocket-extensions",
    ]

    /// Creates a handshake with a random key. Returns nil if OpenSSL has no SHA-1.
    public init?() {
        key = Data((0..<16).map { _ in UInt8.random(in: .min ... .max) }).base64EncodedString()
        guard let digest = sha1(Array((key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").utf8)) else { return nil }
        expectedAccept = Data(digest).base64EncodedString()
    }

    public func addHeaders(to request: inout HTTPRequest) {
        request.headers["Upgrade"] = "websocket"
        request.headers["Connection"] = "Upgrade"
        request.headers["Sec-WebSocket-Key"] = key
        request.headers["Sec-WebSocket-Version"] = "13"
    }

    /// Why the response does not open a WebSocket; nil if the server has accepted the upgrade.
    public func failure(of head: ResponseHead) -> HTTPFailure? {
        guard head.status == 101 else {
            return HTTPFailure(TargetProblem(status: UInt16(head.status)), "status \(head.status); expected: 101")
        }
        for (name, token) in [("Upgrade", "websocket"), ("Connection", "upgrade")] {
            let list: [UInt8] = Array(head.headers.values(of: name).joined(separator: ",").utf8)
            guard list.split(separator: UInt8(ascii: ",")).contains(where: { $0.trimmed.equals(lowercase: token) }) else {
                return HTTPFailure(reason: "no WebSocket", "the response lacks the header \(name): \(token)")
            }
        }
        guard head.headers["Sec-WebSocket-Accept"] != expectedAccept else { return nil }
        return HTTPFailure(reason: "no WebSocket", "the header Sec-WebSocket-Accept is missing or does not fit the request's key")
    }
}
