import NodeReplica
import RaftCore
import WireFormat

// Connections that no simulated machine stands behind: strangers, copies of members, and members where another one was dialled.

/// What a node has said to the other side of such a connection.
enum GreetingVerdict: Equatable {
    case accepted
    case refused(RejectionCause)
}

extension Simulator {
    /// The place in a connection's number that belongs to no link.
    static let strangeLink = 0xffff

    static func isStrange(_ connection: ConnectionID) -> Bool { Int(connection.rawValue >> 1 & 0xffff) == strangeLink }

    mutating func strangeConnection() -> ConnectionID {
        strangeConnections += 1
        return Simulator.connectionID(Simulator.strangeLink, strangeConnections, atDialer: false)
    }

    /// The hello of a node that nobody knows. Its identity is none that a machine of the run may have.
    func strangerHello(number: UInt64) -> Hello {
        Hello(
            protocolVersion: 1, clusterName: RunRequest.clusterName, clusterID: nil, memberName: "guest",
            incarnation: NodeID(UInt64.max - number << 16), boot: BootID(UInt64.max - number), programVersion: "simulated",
            listenAddress: "guest:1", webURL: "", kind: .node, bootstrapped: false, asksToJoin: true)
    }

    /// Greets a node.
    ///
    /// - Returns: its verdict; nil when it has given none.
    mutating func greet(_ slot: Int, _ greeting: Greeting, on connection: ConnectionID) throws(Violation) -> GreetingVerdict? {
        greetingVerdict = nil
        try feed(.network(.greeted(connection, greeting)), to: slot)
        return greetingVerdict
    }

    // MARK: In a settled cluster

    /// Greets two nodes in every way that is wrong, and in one that is right. Each must be refused for its own reason.
    ///
    /// Then the accepted stranger says what would hurt if it were a member. Nothing may come of it.
    mutating func greetStrangers(leading: Int) throws(Violation) {
        // A removed node may not know of its removal yet.
        let members = checkers.ledger.configurations.settled
        let followers = machines.indices.filter { slot in
            slot != leading && machines[slot].isRunning && machines[slot].published?.status.role == .follower
                && members?.member(machines[slot].identity.id) != nil
        }
        for slot in [leading] + (followers.isEmpty ? [] : [random.element(of: followers)]) {
            for (words, greeting, expected) in greetings(at: slot, leading: leading) {
                let connection = strangeConnection()
                let verdict = try greet(slot, greeting, on: connection)
                guard machines[slot].isRunning else {
                    throw Violation("greeting", "\(machines[slot].name) ends when \(words) greets it")
                }
                guard verdict == expected else {
                    throw Violation(
                        "greeting", "\(machines[slot].name): \(words) is \(verdict.map { "\($0)" } ?? "not answered"), not \(expected)")
                }
                guard verdict == .accepted else { continue }
                try provoke(slot, on: connection, as: greeting.hello)
                try feed(.network(.closed(connection)), to: slot)
            }
            try showTwins(to: slot)
            try lookUp(at: slot)
        }
    }

    private mutating func greetings(at slot: Int, leading: Int) -> [(words: String, Greeting, GreetingVerdict)] {
        guard let own = machines[slot].hello, let members = machines[slot].published?.status.membership?.members else { return [] }
        let fresh = strangerHello(number: random.number(below: 1 << 40))
        func inbound(
            _ words: String, _ expected: GreetingVerdict, problem: String? = nil, _ change: (inout Hello) -> Void = { _ in }
        ) -> (words: String, Greeting, GreetingVerdict) {
            var hello = fresh
            change(&hello)
            return (words, Greeting(hello: hello, host: "guest", certificateProblem: problem), expected)
        }
        var greetings = [
            inbound("a node that wants to join", .accepted),
            inbound("a node of a later protocol", .refused(.protocolVersion)) { $0.protocolVersion = 99 },
            inbound("a node of another cluster's name", .refused(.clusterName)) { $0.clusterName = "other" },
            inbound("a node of another cluster", .refused(.clusterID)) { $0.clusterID = ClusterID(high: 1, low: 1) },
            inbound("the node itself", .refused(.selfConnection)) { $0.boot = own.boot },
            inbound("an agent", .refused(.memberName)) { $0.kind = .agent },
            inbound("a node with this node's name", .refused(.memberName)) { $0.memberName = own.memberName },
            inbound("a node without a fitting certificate", .refused(.certificate), problem: "it names another member"),
        ]
        if slot == leading {
            greetings.append(
                inbound("a node that belonged once", .refused(.removed)) { hello in
                    hello.clusterID = own.clusterID
                    hello.asksToJoin = false
                })
        }
        guard let other = members.first(where: { $0.id != own.incarnation }) else { return greetings }
        greetings += [
            inbound("a member with another store", .refused(.incarnation)) { $0.memberName = other.name },
            inbound("a node with a member's store and another name", .refused(.memberName)) { $0.incarnation = other.id },
            inbound("a node at a member's address", .refused(.address)) { $0.listenAddress = other.address },
        ]
        let endpoint = PeerEndpoint(id: other.id, name: other.name, address: other.address)
        greetings.append(
            ("a stranger where a member was dialled", Greeting(hello: fresh, dialled: endpoint, host: "guest"), .refused(.memberName)))
        return greetings
    }

    // MARK: Copies

    /// Two processes with one store take each other's place. The node says so when one of them returns for the second time, and no sooner.
    /// A process that only starts again and again is none of its business.
    private mutating func showTwins(to slot: Int) throws(Violation) {
        var hello = strangerHello(number: random.number(below: 1 << 40))
        let (one, other) = (BootID(random.next()), BootID(random.next()))
        let restarts = (0..<4).map { _ in BootID(random.next()) }
        var connection = strangeConnection()
        isShowingTwins = true
        twinsTold = 0
        for (turn, boot) in (restarts + [one, other, one, other, one]).enumerated() {
            hello.boot = boot
            connection = strangeConnection()
            _ = try greet(slot, Greeting(hello: hello, host: "guest"), on: connection)
            guard twinsTold == (turn == 8 ? 1 : 0) else {
                throw Violation(
                    "twins", "\(machines[slot].name) \(turn == 8 ? "does not say" : "says") in turn \(turn) that a node has a copy")
            }
        }
        isShowingTwins = false
        try feed(.network(.closed(connection)), to: slot)
    }

    // MARK: Nodes that wait at an address

    /// An operator names a node by its address. The node that is asked dials it and says who waits there.
    mutating func lookUp(at slot: Int) throws(Violation) {
        let lookup = NodeLookup(name: "guest", address: "guest:1")
        let fresh = strangerHello(number: random.number(below: 1 << 40))
        let endpoint = PeerEndpoint(name: lookup.name, address: lookup.address)
        let member = Membership.Member(id: fresh.incarnation, name: "guest", role: .learner, address: "guest:1", webURL: "")
        let refused = NetworkEvent.dialFailed(endpoint, problem: "connection refused", isRefused: true)
        var (impostor, belonging) = (fresh, fresh)
        impostor.memberName = "other"
        belonging.clusterID = machines[slot].hello?.clusterID
        let greetings = [fresh, impostor, belonging].map { Greeting(hello: $0, dialled: endpoint, host: "guest") }
        for (greeting, expected) in [(greetings[0], member), (greetings[1], nil), (greetings[2], nil)] {
            lastTicket += 1
            lookupAnswer = nil
            try feed(.lookup(lookup, replacing: nil, ticket: lastTicket), to: slot)
            // The node does not listen yet at the first dial.
            try feed(.network(refused), to: slot)
            guard machines[slot].endpoints.contains(endpoint), lookupAnswer == nil else {
                throw Violation("lookup", "\(machines[slot].name) does not dial \(lookup.address), which an operator has named")
            }
            let connection = strangeConnection()
            _ = try greet(slot, greeting, on: connection)
            let answer = lookupAnswer?.ticket == lastTicket ? lookupAnswer?.outcome : nil
            let isRight =
                switch answer {
                case .node(let found)?: found == expected
                case .nothing?: expected == nil
                case nil: false
                }
            guard isRight, !machines[slot].endpoints.contains(endpoint) else {
                throw Violation(
                    "lookup",
                    "\(machines[slot].name) finds \(String(describing: answer)) at \(lookup.address), not "
                        + "\(String(describing: expected)); it dials \(machines[slot].endpoints.map(\.address))")
            }
            try feed(.network(.closed(connection)), to: slot)
        }
    }

    // MARK: Strangers

    /// The words of the stranger's command. No configuration may ever hold them.
    static let strangersReason = "a stranger wants it"

    /// A stranger with a valid certificate asks for votes, answers what nobody asked, and gives an operator's commands.
    mutating func provoke(_ slot: Int, on connection: ConnectionID, as hello: Hello) throws(Violation) {
        let before = machines[slot].standing
        for frame in provocations(at: slot, as: hello) { try feed(.network(.frame(frame, on: connection)), to: slot) }
        let after = machines[slot].standing
        guard after.term == before.term, after.leader == before.leader, after.votedFor == before.votedFor else {
            throw Violation(
                "stranger",
                "\(machines[slot].name) is in term \(after.term) with leader \(String(describing: after.leader)) after a stranger "
                    + "spoke; it was in \(before.term) with \(String(describing: before.leader))")
        }
    }

    func provocations(at slot: Int, as hello: Hello) -> [Frame] {
        let (term, last) = (machines[slot].standing.term, machines[slot].standing.last)
        let later = Term(term.rawValue + 1)
        let vote = VoteRequest(lastLogIndex: LogIndex(last.rawValue + 9), lastLogTerm: later, leaderCrashed: false, transfer: true)
        let messages = [
            Message(term: later, body: .voteRequest(vote)), Message(term: later, body: .preVoteRequest(vote)),
            Message(term: later, body: .voteReply(VoteReply())), Message(term: later, body: .preVoteReply(VoteReply())),
            Message(term: later, body: .appendReply(.accepted(match: last))),
        ]
        var frames = messages.map { Frame.raft($0, nil) }
        guard let members = machines[slot].published?.status.membership?.members, let victim = members.first else { return frames }
        let maintenance = Membership.Maintenance(endMilliseconds: .max, reason: Simulator.strangersReason)
        frames.append(
            .operatorRequest(OperatorRequest(sequence: 1, command: .changeMembership(.maintain(victim.id, maintenance)))))
        frames.append(
            .joinRequest(
                JoinRequest(sequence: 2, incarnation: hello.incarnation, name: "not \(hello.memberName)", address: "other:1", webURL: "")))
        return frames
    }
}
