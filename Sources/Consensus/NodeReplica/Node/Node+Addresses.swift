import RaftCore
import WireFormat

// Members whose address or web URL has changed. The leader writes that into the configuration.

extension Node {
    /// Looks once an election timeout, while this node leads, whether a member gives another address or URL than the configuration.
    mutating func checkAddresses() {
        guard published.status.role == .leader, let membership = published.status.membership else { return }
        scheduleAddressCheck()
        guard !commands.requests.contains(where: { $0.asker == .leader }) else { return }
        guard let change = membership.members.compactMap({ relocation(of: $0, in: membership) }).first else { return }
        _ = ask(for: .leader, .changeMembership(change), within: Commands.forwardedBudget) { .changeMembership(change, ticket: $0) }
    }

    mutating func scheduleAddressCheck() { timers.set(.checkAddresses, at: now + replica.configuration.raft.electionTimeout) }

    private func relocation(of member: Membership.Member, in membership: Membership) -> MembershipChange? {
        let hello = member.id == own.id ? neighbours.hello : neighbours.answer(of: member.id)
        guard let hello else { return nil }
        // Without certificates, any node that shows the incarnation could take the address. Then an operator decides.
        let hasMoved = admission.provesNames && !membership.members.contains { $0.address == hello.listenAddress }
        let address = hasMoved && isCredible(addressIn: hello, among: membership) ? hello.listenAddress : member.address
        guard address != member.address || hello.webURL != member.webURL else { return nil }
        return .relocate(member.id, address: address, webURL: hello.webURL)
    }

    /// An operator may have added the member under a better address than its own guess. So a guess counts only when this leader has reached
    /// the member there, which it tries while the stored address fails. A node that is alone has nobody who could try.
    private func isCredible(addressIn hello: Hello, among membership: Membership) -> Bool {
        guard hello.isAddressGuessed, membership.members.count > 1 else { return !hello.listenAddress.isEmpty }
        return neighbours.hello(at: hello.listenAddress)?.incarnation == hello.incarnation
    }
}
