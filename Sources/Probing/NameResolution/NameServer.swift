import DNSMessages
import EventLoops

/// Queries one name server, and waits for a slow response with every version of c-ares.
///
/// Version 1.34 cuts the timeout to 250 ms for a server that has been fast, and discards responses to earlier attempts. No option turns
/// that off. So slow queries are repeated on a new channel, which has no such history.
final class NameServer {
    /// Since when the server has left all queries without a response; nil if no query was sent after its last response.
    private(set) var waitingSince: Int64?
    private let address: String
    private let usesTCP: Bool
    private let loop: IOLoop
    private let channel: ServerChannel
    /// The channels that repeat slow queries. At most one is added in each `batchPeriod`, and it is closed when its queries have ended.
    private var slowChannels: [ServerChannel] = []
    private var batch: [Query] = []
    private var isClosed = false

    private final class Query {
        let name: String
        let family: AddressChoice.Family
        var type: RecordType?
        var completion: ((Reply) -> Void)?
        var attemptsInFlight = 0

        init(name: String, family: AddressChoice.Family, completion: @escaping (Reply) -> Void) {
            self.name = name
            self.family = family
            self.completion = completion
        }
    }

    /// A query without a response is repeated after one to two of these periods, which is before c-ares gives up.
    private static let batchPeriod = 300 * MonotonicClock.millisecond

    init(_ address: String, usesTCP: Bool, on loop: IOLoop) {
        self.address = address
        self.usesTCP = usesTCP
        self.loop = loop
        channel = ServerChannel(to: address, usesTCP: usesTCP, timeoutMilliseconds: 1_000, tries: 3, on: loop)
    }

    /// Asks this server for a name's addresses in one family. `completion` runs once, in a later iteration of the event loop.
    /// - Parameter type: the type to ask for instead.
    func query(_ name: String, _ family: AddressChoice.Family, type: RecordType? = nil, completion: @escaping (Reply) -> Void) {
        let query = Query(name: name, family: family, completion: completion)
        query.type = type
        waitingSince = waitingSince ?? loop.now
        send(query, on: channel)
        batch.append(query)
        guard batch.count == 1 else { return }
        loop.schedule(at: loop.now + NameServer.batchPeriod) { [self] in
            let queries = exchange(&batch, with: [])
            loop.schedule(at: loop.now + NameServer.batchPeriod) { self.sendAgain(queries.filter { $0.completion != nil }) }
        }
    }

    func close() {
        isClosed = true
        for channel in slowChannels + [channel] { channel.close() }
    }

    private func sendAgain(_ queries: [Query]) {
        guard !queries.isEmpty, !isClosed else { return }
        let slow = ServerChannel(to: address, usesTCP: usesTCP, timeoutMilliseconds: 5_000, tries: 1, on: loop)
        slowChannels.append(slow)
        for query in queries { send(query, on: slow) }
    }

    private func send(_ query: Query, on used: ServerChannel) {
        query.attemptsInFlight += 1
        used.query(query.name, query.family, type: query.type) { [self] reply in
            query.attemptsInFlight -= 1
            if used !== channel, used.isIdle {
                used.close()
                slowChannels.removeAll { $0 === used }
            }
            if !reply.isSilence { waitingSince = nil }
            if !reply.isSilence || query.attemptsInFlight == 0 { query.completion.take()?(reply) }
        }
    }
}
