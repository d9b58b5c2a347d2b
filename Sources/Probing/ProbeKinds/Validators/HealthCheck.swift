import ProbeHTTP
import Protobuf

/// The messages of `grpc.health.v1.Health/Check`.
enum HealthCheck {
    /// The largest response that is read. A normal one has 7 bytes.
    static let maximumBytes = 16 << 10
    /// The names of the serving statuses, indexed by their protobuf numbers.
    static let statuses = ["UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN"]

    /// The status of a call.
    enum Code: Int {
        case ok, cancelled, unknown, invalidArgument, deadlineExceeded, notFound, alreadyExists, permissionDenied, resourceExhausted
        case failedPrecondition, aborted, outOfRange, unimplemented, `internal`, unavailable, dataLoss, unauthenticated

        /// The code's name in gRPC, such as `NOT_FOUND`.
        var name: String { "\(self)".map { $0.isUppercase ? "_\($0)" : $0.uppercased() }.joined() }

        init(httpStatus: Int) {
            switch httpStatus {
            case 400: self = .internal
            case 401: self = .unauthenticated
            case 403: self = .permissionDenied
            case 404: self = .unimplemented
            case 429, 502, 503, 504: self = .unavailable
            default: self = .unknown
            }
        }
    }

    struct CallError: Error {
        let code: Code
        let detail: String
    }

    private struct Request: ProtobufMessage {
        /// The protobuf tag of field 1, which is length-delimited.
        static let serviceTag: UInt32 = 10

        var service: String = ""
        var unknownFields: [UInt8] = []

        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            if tag == Self.serviceTag { service = try reader.string() }
            return tag == Self.serviceTag
        }

        func write(to writer: inout ProtobufWriter) {
            guard !service.isEmpty else { return }
            writer.tag(Self.serviceTag)
            writer.string(service)
        }
    }

    private struct Response: ProtobufMessage {
        /// The protobuf tag of field 1, a varint.
        static let statusTag: UInt32 = 8

        var status: UInt64 = 0
        var unknownFields: [UInt8] = []

        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            if tag == Self.statusTag { status = try reader.uint64() }
            return tag == Self.statusTag
        }

        func write(to writer: inout ProtobufWriter) {
            guard status != 0 else { return }
            writer.tag(Self.statusTag)
            writer.uint64(status)
        }
    }

    static func request(service: String) -> [UInt8] {
        let message: [UInt8] = Request(service: service).serializedBytes()
        return prefix(count: message.count) + message
    }

    static func isGRPC(_ head: ResponseHead) -> Bool { head.headers["content-type"]?.hasPrefix("application/grpc") == true }

    /// Parses the response and returns its serving status, such as `SERVING`. Errors never quote `grpc-message`, because the server may
    /// echo a token there in any encoding.
    ///
    /// - Parameter body: nil if the body was too large to keep.
    static func status(head: ResponseHead, body: [UInt8]?, trailers: HeaderFields) throws(CallError) -> String {
        guard isGRPC(head) else { throw CallError(code: Code(httpStatus: head.status), detail: "HTTP status \(head.status) without gRPC") }
        guard let body else { throw CallError(code: .resourceExhausted, detail: "the response has more than \(maximumBytes) bytes") }
        guard let written = trailers["grpc-status"] else { throw CallError(code: .internal, detail: "the response has no grpc-status") }
        switch Int(written).flatMap(Code.init(rawValue:)) ?? .unknown {
        case .ok: break
        case .notFound: throw CallError(code: .notFound, detail: "the server does not know the service")
        case .unimplemented: throw CallError(code: .unimplemented, detail: "the server has no health service")
        case let code: throw CallError(code: code, detail: "the server rejects the health check")
        }
        let invalid = CallError(code: .internal, detail: "the response is not one health check message")
        guard body.starts(with: prefix(count: body.count - 5)) else { throw invalid }
        do {
            let number = Int(Int32(truncatingIfNeeded: try Response(serializedBytes: Array(body.dropFirst(5))).status))
            return statuses.indices.contains(number) ? statuses[number] : String(number)
        } catch {
            throw invalid
        }
    }

    /// The prefix of a gRPC message: a zero byte for "not compressed", and the length in four bytes.
    private static func prefix(count: Int) -> [UInt8] { [0] + [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: count >> $0) } }
}
