import ClusterHealth
import ProbeRuntime

extension ProbeRun {
    /// Sends a DNS query over TCP, and passes on the response. Each message has a 16-bit length prefix, which also bounds the receive
    /// buffer. Source: RFC 1035, §4.2.2.
    ///
    /// If the connection has an `onLoss`, that also gets a response with a wrong ID.
    func exchange(query message: [UInt8], over connection: ProbeConnection, then: @escaping ([UInt8]) -> Void) {
        begin("request")
        var received: [UInt8] = []
        connection.receive { [self] data in
            received += data
            guard received.count >= 2, case let end = 2 + Int(received[0]) * 256 + Int(received[1]), received.count >= end else { return }
            let response: ArraySlice<UInt8> = received[2..<end]
            let onLoss: (String) -> Void = connection.onLoss ?? { [self] in fail(DNSValidator.malformed, $0) }
            connection.close()
            guard response.starts(with: message.prefix(2)) else { return onLoss("the response does not have the ID of the query") }
            then(Array(response))
        } end: { [self] in
            fail(TargetProblem(.closed), "the server closed the connection before its response was complete")
        }
        connection.send([UInt8(message.count >> 8), UInt8(message.count & 0xFF)] + message)
    }
}
