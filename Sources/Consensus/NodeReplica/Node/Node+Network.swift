import ClusterHealth
public import RaftCore
import WireFormat

// Events of the network: connections begin and end, and frames arrive.

extension Node {
    /// The member at the other end of a connection; nil for any other node.
    public func member(on connection: ConnectionID) -> NodeID? {
        neighbours[connection].flatMap { published.status.membership?.member($0.id)?.id }
    }

    mutating func happened(_ event: NetworkEvent) {
        endLookups { $0.outcome(in: event) }
        switch event {
        case .greeted(let connection, let greeting): greeted(connection, greeting)
        case .closed(let connection): closed(connection)
        case .frame(let frame, let connection):
            guard let sender = neighbours[connection]?.id else { return }
            if leaderLink?.connection == connection { leaderLink = nil }
            received(frame, from: sender)
        case .pinged(let connection, let waitsToHeal):
            guard let peer = neighbours[connection]?.id else { return }
            learn(waitsToHeal: waitsToHeal, of: peer)
            hand(.contact(peer, roundTrip: nil))
        case .contact(let connection, let roundTrip):
            if let peer = neighbours[connection]?.id { hand(.contact(peer, roundTrip: roundTrip)) }
        case .progress(let connection, let part):
            guard let hello = neighbours[connection]?.greeting.hello else { return }
            hand(.receiving(from: hello.incarnation))
            uploads.receiving(from: hello.incarnation, published.status, at: now)
            if let part { watchLeadersLink(part, from: hello.incarnation, on: connection) }
        case .dialFailed(let peer, let problem, let isRefused):
            commands.dialFailed(at: peer.address, problem: isRefused ? "connection refused: no process listens there" : problem)
            if isRefused, let id = peer.id { hand(.dialRefused(id)) }
            if neighbours.failed(at: peer.address) { refreshPeers() }
        case .refusedByPeer(let peer, let rejection): refused(by: peer, rejection)
        }
    }

    private mutating func greeted(_ connection: ConnectionID, _ greeting: Greeting) {
        neighbours.noteStore(in: greeting, at: now)
        let refusal = neighbours.refusal(of: greeting)
        if let refusal { emit(.refuse(connection, refusal)) } else { accept(connection, greeting) }
        if refusal != nil, neighbours.refused(greeting) { refreshPeers() }
        guard let address = greeting.dialled?.address else { return }
        let members: Membership? = published.status.membership
        endLookups { $0.address == address ? $0.outcome(greeting.hello, refusal: refusal, members: members) : nil }
    }

    private mutating func accept(_ connection: ConnectionID, _ greeting: Greeting) {
        let hello = greeting.hello
        let news = neighbours.accept(connection, greeting, at: now)
        learnFloor(from: hello)
        for older in news.replaced { replaced(older, by: greeting) }
        if let twins = news.twins { emit(.tell(.error, twins)) }
        emit(.accept(connection, isTrusted: news.isTrusted))
        learn(waitsToHeal: hello.waitsToHeal, of: hello.incarnation)
        hand(.linkOpened(hello.incarnation, boot: hello.boot, direction: greeting.direction))
        if greeting.direction == .outbound { admission.joining?.greeted(by: hello) }
        if news.hasNewPeers { refreshPeers() }
        learnOfBootstrap(from: greeting)
        scheduleMoves()
    }

    /// Tells the replica whether a peer waits to heal, if that has changed. Call it before reporting the hello or ping as contact.
    /// Otherwise a restarted peer that waits to heal would count as reached for a moment.
    private mutating func learn(waitsToHeal: Bool, of peer: NodeID) {
        if waitsToHeal != replica.observer.waitsToHeal(peer) { hand(.said(by: peer, waitsToHeal: waitsToHeal)) }
    }

    /// Closes a peer's older connection after the same peer has been connected again. The older connection is either dead, or belongs to
    /// another process with the same incarnation.
    private mutating func replaced(_ older: Neighbours.Neighbour, by greeting: Greeting) {
        let hello = greeting.hello
        // If the older process is still running and had dialled this node, it learns why it was disconnected, and waits before it dials
        // again.
        let text = "another process claims to be \"\(hello.memberName)\" from \(greeting.host)"
        let isOther = older.greeting.hello.boot != hello.boot && greeting.direction == .inbound
        emit(.close(older.connection, saying: isOther ? Rejection(reason: .nameTaken, text: text) : nil))
        hand(.linkClosed(older.id, boot: older.greeting.hello.boot, direction: older.greeting.direction))
    }

    mutating func closed(_ connection: ConnectionID) {
        // If the peer used a member's name with a different store, record that it did so until now.
        if let greeting = neighbours[connection]?.greeting { neighbours.noteStore(in: greeting, at: now) }
        guard let (neighbour, hasNewPeers) = neighbours.closed(connection) else { return }
        lost(neighbour)
        if hasNewPeers { refreshPeers() }
    }

    /// Handles the loss of a connection, whichever side has closed it.
    mutating func lost(_ neighbour: Neighbours.Neighbour) {
        let direction = neighbour.greeting.direction
        // The peer is not lost while another connection in the same direction is open. A member that has moved may be connected at two
        // addresses for a moment.
        guard !neighbours.isConnected(neighbour.id, direction) else { return }
        hand(.linkClosed(neighbour.id, boot: neighbour.greeting.hello.boot, direction: direction))
        doubtForwarded(lost: neighbour.id)
        if direction == .outbound { admission.joining?.lost(neighbour.id) }
    }

    private mutating func received(_ frame: Frame, from sender: NodeID) {
        switch frame {
        case .raft(let message, let health):
            if case .heartbeat = message.body, sender == published.status.leader { uploads.heard(uploader: health?.uploader) }
            hand(.received(message, health: health, from: sender))
        case .operatorRequest(let request): received(request, from: sender)
        case .operatorReply(let reply): received(reply, from: sender)
        case .joinRequest(let request): received(request, from: sender)
        case .joinReply(let reply): received(reply, from: sender)
        case .moves(let moves): received(moves, from: sender)
        case .hello, .rejection, .ping, .pong, .measurementRequest, .measurementReply, .timeline, .padding: break
        }
    }

    /// Handles a peer's refusal of this node's connection.
    private mutating func refused(by peer: PeerEndpoint, _ rejection: Rejection) {
        endIfClone(rejection, by: peer)
        learnOfBootstrap(from: rejection, by: peer)
        if let line = admission.refused(by: peer, rejection) { emit(.tell(.error, line)) }
        guard rejection.reason == .removed else { return }
        let isBelieved = admission.expulsion.told(
            at: now, leader: published.status.leader, electionTimeout: replica.configuration.raft.electionTimeout)
        if isBelieved { emit(.end(.removed)) }
    }
}
