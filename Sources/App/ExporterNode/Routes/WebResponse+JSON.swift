import Exposition
import JSONText
import MetricsServer
import Zlib

extension WebResponse {
    static func json(encoding document: some Encodable, status: Int = 200, coding: ContentCoding = .identity) throws -> WebResponse {
        let plain: [UInt8] = try JSONText.encode(document)
        guard coding == .gzip else { return .json(plain, status: status) }
        var response: WebResponse = .json(try gzip(plain), status: status)
        response.headers.append(("Content-Encoding", "gzip"))
        return response
    }
}
