import ClusterTransport
import NodeReplica
import RaftCore
import Synchronization
import WireFormat

/// An event as these tests await it: by the node at the other end and not by the number of the connection.
enum TestEvent: Equatable, Sendable {
    case frame(from: NodeID, Frame)
    case contact(NodeID, roundTrip: Duration?)
    case progress(NodeID)
    case linkOpened(NodeID, boot: BootID, direction: LinkDirection)
    case linkClosed(NodeID, boot: BootID, direction: LinkDirection)
    case dialRefused(PeerEndpoint)
    case dialFailed(PeerEndpoint, problem: String)
    case hello(Greeting)
    case rejected(RejectionCause)
    case refusedByPeer(PeerEndpoint, Rejection)
}

/// Answers a transport as a node does: accepts connections, unless a test says otherwise.
final class TestOwner: Sendable {
    let events: EventRecorder
    private let state = Mutex(State())

    private struct State {
        var transport: ClusterTransport?
        var judge: @Sendable (Greeting) -> Refusal? = { _ in nil }
        var connections: [ConnectionID: Greeting] = [:]
    }

    /// Whether guests may send frames of full size at once.
    let trustsGuests = Mutex(true)

    init(_ events: EventRecorder) { self.events = events }

    func own(_ transport: ClusterTransport) { state.withLock { $0.transport = transport } }

    /// Refuses some of the further connections.
    func refuse(where judge: @escaping @Sendable (Greeting) -> Refusal?) { state.withLock { $0.judge = judge } }

    /// The connections that were accepted and have not ended.
    var connections: [ConnectionID: Greeting] { state.withLock { $0.connections } }

    func handle(_ event: NetworkEvent) {
        switch event {
        case .greeted(let connection, let greeting): greeted(connection, greeting)
        case .closed(let connection):
            guard let greeting = state.withLock({ $0.connections.removeValue(forKey: connection) }) else { return }
            events.record(.linkClosed(greeting.hello.incarnation, boot: greeting.hello.boot, direction: greeting.direction))
        case .frame(let frame, let connection):
            if let sender = connections[connection]?.hello.incarnation { events.record(.frame(from: sender, frame)) }
        case .pinged(let connection, _): handle(.contact(connection, roundTrip: nil))
        case .contact(let connection, let roundTrip):
            if let sender = connections[connection]?.hello.incarnation { events.record(.contact(sender, roundTrip: roundTrip)) }
        case .progress(let connection, _):
            if let sender = connections[connection]?.hello.incarnation { events.record(.progress(sender)) }
        case .dialFailed(let peer, let problem, let isRefused):
            events.record(isRefused ? .dialRefused(peer) : .dialFailed(peer, problem: problem))
        case .refusedByPeer(let peer, let rejection): events.record(.refusedByPeer(peer, rejection))
        }
    }

    private func greeted(_ connection: ConnectionID, _ greeting: Greeting) {
        let (transport, judge) = state.withLock { ($0.transport, $0.judge) }
        let certificate = greeting.certificateProblem.map { Refusal(cause: .certificate, text: $0) }
        if let refusal = judge(greeting) ?? certificate {
            transport?.refuse(connection, refusal)
            return
        }
        state.withLock { $0.connections[connection] = greeting }
        transport?.accept(connection, isTrusted: trustsGuests.withLock { $0 })
        events.record(.linkOpened(greeting.hello.incarnation, boot: greeting.hello.boot, direction: greeting.direction))
        events.record(.hello(greeting))
    }
}
