import DNSMessages
import EventLoops
import Glibc

/// Tells whether Docker responds about a name itself, or forwards the query. Confined to the resolver's thread.
///
/// Docker compresses the names in every response that it forwards, and those in its own only if the response would otherwise be too long.
/// Newer versions of c-ares encode each response anew, so this query needs a socket of its own.
/// Source: moby, libnetwork/resolver.go, `serveDNS` and `forwardExtDNS`.
final class ContainerCheck {
    private let loop: IOLoop
    /// Only the first of these queries is in flight, so that many names need only one socket.
    private var queue: [(query: [UInt8], completion: (Bool?) -> Void)] = []

    /// What the check has shown for a name's addresses of one family.
    struct Outcome {
        let addresses: Set<NetworkAddress>
        /// False while the check is in flight.
        var isOwnResponse: Bool = false
    }

    private static let maximumQueued: Int = 1_024
    private static let timeout: Int64 = 2 * MonotonicClock.second
    private static let headerBytes: Int = 12
    private static let maximumResponseBytes: Int = 512

    init(on loop: IOLoop) { self.loop = loop }

    /// - Parameter completion: runs once. It gets nil if no response with an address has come.
    func check(_ name: String, _ family: AddressChoice.Family, completion: @escaping (_ isOwnResponse: Bool?) -> Void) {
        guard queue.count < ContainerCheck.maximumQueued,
            let query = DNSQuery(name: name, type: family == .v4 ? .a : .aaaa, recordClass: .internet, wantsRecursion: true)
        else { return completion(nil) }
        queue.append((query.message(id: UInt16.random(in: 0 ... .max)), completion))
        if queue.count == 1 { sendFirst() }
    }

    private func sendFirst() {
        guard let query = queue.first?.query else { return }
        guard case .success(let descriptor) = Result(catching: { try Descriptors.socket(family: AF_INET, type: SOCK_DGRAM) }) else {
            return loop.later { self.finishFirst(nil) }
        }
        func end(_ isOwnResponse: Bool?) {
            loop.close(descriptor)
            finishFirst(isOwnResponse)
        }
        // The timer also ends a query that could not be sent.
        let timer: IOLoop.Timer = loop.schedule(at: loop.now + ContainerCheck.timeout) { end(nil) }
        guard let server = NetworkAddress(numeric: ResolverConfiguration.dockerServer) else { return }
        _ = unsafe server.withSocketAddress(port: 53) { unsafe connect(descriptor, $0, $1) }
        _ = unsafe send(descriptor, query, query.count, 0)
        do {
            try loop.watch(descriptor, for: .read) { [loop] _ in
                var response = [UInt8](repeating: 0, count: ContainerCheck.maximumResponseBytes)
                let count: Int = unsafe recv(descriptor, &response, ContainerCheck.maximumResponseBytes, 0)
                loop.cancel(timer)
                end(ContainerCheck.isOwnResponse(Array(response.prefix(max(0, count))), to: query))
            }
        } catch {
            // The kernel is out of memory, and the query times out.
        }
    }

    private func finishFirst(_ isOwnResponse: Bool?) {
        let completion: (Bool?) -> Void = queue.removeFirst().completion
        sendFirst()
        completion(isOwnResponse)
    }

    /// Without compression, the first answer begins with the same bytes as the question: the name, the type and the class.
    private static func isOwnResponse(_ response: [UInt8], to query: [UInt8]) -> Bool? {
        guard response.starts(with: query.prefix(2)), DNSMessage(response)?.answers.isEmpty == false else { return nil }
        let question = Array(query.dropFirst(headerBytes))
        return response.dropFirst(headerBytes).starts(with: question + question)
    }
}
