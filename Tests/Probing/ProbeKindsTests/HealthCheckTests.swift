import Testing

@testable import ProbeHTTP
@testable import ProbeKinds

struct HealthCheckTests {
    private func outcome(_ body: [UInt8]?, status: String? = "0", type: String = "application/grpc+proto", http: Int = 200) -> String {
        let head = ResponseHead(version: "HTTP/2.0", status: http, headers: HeaderFields([("content-type", type)]), contentLength: nil)
        var trailers = HeaderFields()
        trailers["grpc-status"] = status
        do {
            return try HealthCheck.status(head: head, body: body, trailers: trailers)
        } catch {
            return "error \(error.code.name)"
        }
    }

    @Test func aRequestNamesTheServiceUnlessItIsEmpty() {
        #expect(HealthCheck.request(service: "") == [0, 0, 0, 0, 0])
        #expect(HealthCheck.request(service: "db") == [0, 0, 0, 0, 4, 10, 2, 100, 98])
        #expect(HealthCheck.request(service: String(repeating: "a", count: 300)).prefix(9) == [0, 0, 0, 1, 47, 10, 172, 2, 97])
    }

    @Test func onlyOneWholeMessageWithStatusZeroCounts() {
        let serving: [UInt8] = [0, 0, 0, 0, 2, 8, 1]
        let cases: [(String, String)] = [
            (outcome(serving), "SERVING"), (outcome([0, 0, 0, 0, 0]), "UNKNOWN"), (outcome([0, 0, 0, 0, 4, 8, 2, 16, 1]), "NOT_SERVING"),
            (outcome([]), "error INTERNAL"), (outcome(serving + serving), "error INTERNAL"), (outcome(nil), "error RESOURCE_EXHAUSTED"),
            (outcome(serving, status: nil), "error INTERNAL"), (outcome(serving, status: "5"), "error NOT_FOUND"),
            (outcome(serving, status: "x"), "error UNKNOWN"), (outcome(serving, type: "text/html", http: 502), "error UNAVAILABLE"),
        ]
        for (found, expected) in cases { #expect(found == expected) }
        for position in serving.indices {
            let accepted = (0...UInt8.max).filter { byte in
                var body = serving
                body[position] = byte
                return outcome(body) == "SERVING"
            }
            #expect(accepted == [serving[position]])
        }
    }
}
