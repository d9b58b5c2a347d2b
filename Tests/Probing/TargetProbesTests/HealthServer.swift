import Glibc

/// A gRPC health service on loopback, without TLS. It responds with fixed frames, and only to a complete request.
enum HealthServer {
    private static let preface: [UInt8] = Array("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8)
    /// A DATA frame that ends the stream, with the message that asks about the whole server.
    private static let endOfRequest: [UInt8] = frame(type: 0, flags: 1, [0, 0, 0, 0, 0])
    private static let maximumRequestBytes: Int = 4_096

    /// - Parameter status: 1 is `SERVING`, 2 `NOT_SERVING`; nil for the gRPC error `UNIMPLEMENTED`.
    static func start(status: UInt8?) throws -> TestServer {
        let frames: [[UInt8]] = [
            frame(type: 4, flags: 0, [], stream: 0), frame(type: 4, flags: 1, [], stream: 0),
            frame(type: 1, flags: 4, field(":status", "200") + field("content-type", "application/grpc")),
            status.map { frame(type: 0, flags: 0, [0, 0, 0, 0, 2, 8, $0]) } ?? [],
            frame(type: 1, flags: 5, field("grpc-status", status == nil ? "12" : "0")),
        ]
        return try TestServer(.talks { respond(on: $0, with: Array(frames.joined())) })
    }

    private static func respond(on connection: Int32, with response: [UInt8]) {
        var request: [UInt8] = []
        var byte: UInt8 = 0
        while request.count < maximumRequestBytes, unsafe recv(connection, &byte, 1, 0) == 1 {
            request.append(byte)
            guard request.starts(with: preface), request.suffix(endOfRequest.count) == endOfRequest[...] else { continue }
            _ = unsafe send(connection, response, response.count, Int32(MSG_NOSIGNAL))
        }
    }

    private static func frame(type: UInt8, flags: UInt8, _ payload: [UInt8], stream: UInt8 = 1) -> [UInt8] {
        [0, 0, UInt8(payload.count), type, flags, 0, 0, 0, stream] + payload
    }

    /// A literal of HPACK.
    private static func field(_ name: String, _ value: String) -> [UInt8] {
        Array([[0, UInt8(name.utf8.count)], Array(name.utf8), [UInt8(value.utf8.count)], Array(value.utf8)].joined())
    }
}
