import Addresses
import ExporterConfiguration
import Foundation
import MetricsServer
import NodeReplica
import RaftCore
import StatusDocuments
import TargetAudits
import ViewDocuments
import WireFormat

/// The routes for operators' commands. Only the server on the admin socket gets them.
///
/// Status 200 means that the change is committed, and 400 that the request is invalid. With 409 the change was refused, and with 503 nobody
/// could decide; in both cases nothing has changed. With 504 the outcome is unknown.
struct AdminRoutes: Sendable {
    let driver: NodeDriver
    let reader: ViewReader
    let clusterName: String
    /// Whether other nodes can connect to this one.
    let listensForMembers: Bool
    /// Whether certificates prove the names of all nodes. Then a node that joins gets its vote without an operator.
    let provesNames: Bool
    let thresholds: ThresholdCheck
    let modules: ActiveModules
    /// The values of `--watch.prometheus`.
    let polledSources: [String]
    let alerts: AlertService?
    let silences: SilenceService?
    let servesPublicPage: Bool
    let ownList: OwnListFiles

    /// The longest that a request waits, even if its client's timeout is longer.
    static let maximumBudget = Duration.seconds(60)

    var routes: [Route] { (clusterRoutes + targetRoutes + silenceRoutes + noticeRoutes).map(\.catchingErrors) }

    private var clusterRoutes: [Route] {
        [
            Route(.post, "/api/v1/members", handler: add),
            Route(.delete, "/api/v1/members", handler: remove),
            Route(.post, "/api/v1/members/replace", handler: replace),
            Route(.post, "/api/v1/members/promote", handler: promote),
            Route(.post, "/api/v1/members/demote", handler: demote),
            Route(.post, "/api/v1/members/maintenance", handler: beginMaintenance),
            Route(.delete, "/api/v1/members/maintenance") { try await endMaintenance($0, onlyPlans: false) },
            Route(.post, "/api/v1/maintenance/planned", handler: planMaintenance),
            Route(.delete, "/api/v1/maintenance/planned") { try await endMaintenance($0, onlyPlans: true) },
            Route(.post, "/api/v1/leadership", handler: transfer),
            Route(.get, "/api/v1/backup", always: .largeDocument, handler: backup),
            Route(.post, "/api/v1/alerts/test", handler: testAlerts),
        ]
    }

    /// Adds the node that waits to join at an address. The store of such a node has no cluster yet.
    private func add(_ request: WebRequest) async throws -> WebResponse {
        guard let name = request.queryValue("member"), let address = request.queryValue("address"), !name.isEmpty, !address.isEmpty else {
            throw HTTPError.badRequest("the name of a member or its address is missing")
        }
        let member: Membership.Member = try await newcomer(name, at: address, replacing: nil, for: request)
        let outcome = await driver.request(.changeMembership(.add(member)), within: budget(of: request))
        return try respond(outcome, done: "\(name) is a learner")
    }

    /// Removes a member and adds the node that waits at an address, in one step. The new node may have the member's name.
    private func replace(_ request: WebRequest) async throws -> WebResponse {
        guard let address = request.queryValue("address"), !address.isEmpty else {
            throw HTTPError.badRequest("the address of the new node is missing")
        }
        let name: String = request.queryValue("with") ?? request.queryValue("member") ?? ""
        var listed: Membership.Member? { driver.snapshot.status.membership?.members.first { $0.name == name && $0.address == address } }
        let old: Membership.Member
        do {
            old = try named(request.queryValue("member"))
        } catch {
            guard error.status == 409, listed != nil else { throw error }
            throw HTTPError(409, error.document.error, "\(error.document.message). \(name) at \(address) is a member already")
        }
        // The replacement may be a member already. A node with a new name joins by itself, either before this command or as soon as the
        // lookup below has dialled it.
        var joined: Membership.Member? { name == old.name ? nil : listed }
        let successor: Membership.Member =
            if let joined { joined } else { try await newcomer(name, at: address, replacing: old, for: request) }
        let outcome: OperatorOutcome = await driver.request(
            .changeMembership(.replace(old.id, with: successor)), within: budget(of: request))
        // Clients recognise the refusal to replace a member with itself by the code `no_such_node`.
        if case .refused(let reason, _) = outcome, successor.id == old.id { throw HTTPError(409, "no_such_node", reason) }
        let next: String =
            provesNames
            ? "If it was started with --cluster.join, it gets a vote by itself when it has caught up"
            : "To give it a vote when it has caught up: members promote \(name)"
        let role: String = joined?.role == .voter ? "a voter" : "a learner. \(next)"
        return try respond(outcome, done: "\(old.name) is removed, \(name) at \(address) is \(role)")
    }

    private func newcomer(_ name: String, at address: String, replacing old: Membership.Member?, for request: WebRequest)
        async throws(HTTPError) -> Membership.Member
    {
        guard !address.contains("@") else {
            throw HTTPError(409, "no_such_node", "the address has a user name in it; allowed: host:port")
        }
        guard listensForMembers else {
            throw HTTPError(
                409, "not_listening",
                "this node does not listen for other members. Start it again with --cluster.listen-address, and try again")
        }
        if let problem = HostAndPort.problem(dialling: address) { throw HTTPError(409, "no_such_node", "\(address) \(problem)") }
        let membership: Membership? = driver.snapshot.status.membership
        if let other = membership?.members.first(where: { $0.address == address && $0.id != old?.id }) {
            throw HTTPError(409, "refused", "\(address) is where \(other.name) is dialled, which is a member already")
        }
        let replaced = old?.address == address ? old?.id : nil
        switch await driver.look(NodeLookup(name: name, address: address, within: budget(of: request)), replacing: replaced) {
        case .node(let member): return member
        case .nothing(let reason):
            throw HTTPError(
                409, "no_such_node",
                "\(name) at \(address): \(reason). Check that address first. The new node must run there, with an empty storage "
                    + "path and --cluster.join")
        }
    }

    private func remove(_ request: WebRequest) async throws -> WebResponse {
        try await change(request, "removed") { .remove($0) }
    }

    private func promote(_ request: WebRequest) async throws -> WebResponse {
        try await change(request, "a voter") { .promote($0) }
    }

    private func demote(_ request: WebRequest) async throws -> WebResponse {
        try await change(request, "a learner") { .demote($0) }
    }

    private func change(
        _ request: WebRequest, _ effect: String, _ change: (NodeID) -> MembershipChange
    ) async throws -> WebResponse {
        let member: Membership.Member = try named(request.queryValue("member"))
        let outcome = await driver.request(.changeMembership(change(member.id)), within: budget(of: request))
        return try respond(outcome, done: "\(member.name) is \(effect)")
    }

    // MARK: Shared

    /// Looks up a member by name, in this node's copy of the membership.
    func named(_ name: String?) throws(HTTPError) -> Membership.Member {
        guard let name, !name.isEmpty else { throw HTTPError.badRequest("the name of a member is missing") }
        guard let membership = driver.snapshot.status.membership else {
            throw HTTPError(503, "no_membership", "this node belongs to no cluster yet. Run the command on a member")
        }
        if let member = membership.members.first(where: { $0.name == name }) { return member }
        let known = membership.members.map(\.name).sorted().joined(separator: ", ")
        throw HTTPError(409, "no_such_member", "no member is named \(name); the members are \(known)")
    }

    /// Encodes and decodes a command, to check that other nodes could read it. Returns the error, or nil if the command is valid.
    func flaw(in command: OperatorRequest.Command) -> WireFormatError? {
        do throws(WireFormatError) {
            _ = try FrameCoding.decode(FrameCoding.encode(.operatorRequest(OperatorRequest(sequence: 1, command: command))))
            return nil
        } catch {
            return error
        }
    }

    /// The timeout for a command. It is shorter than the client's timeout, so that the client still gets a response.
    func budget(of request: WebRequest) -> Duration { request.timeout(atMost: AdminRoutes.maximumBudget) }

    func respond(_ outcome: OperatorOutcome, done: String, changes: TargetChangesDocument? = nil) throws -> WebResponse {
        switch outcome {
        case .done(let index), .ended(let index, _): try json(OutcomeDocument(message: done, index: index?.rawValue, changes: changes))
        case .refused(let reason, _): throw HTTPError(409, "refused", reason)
        case .unavailable(let reason, _): throw HTTPError(503, "unavailable", reason)
        case .unknown(let reason): throw HTTPError(504, "outcome_unknown", reason)
        }
    }

    func json(_ document: some Encodable, status: Int = 200) throws -> WebResponse { try .json(encoding: document, status: status) }
}
