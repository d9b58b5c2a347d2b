import WireFormat

/// Decides on the leader whether the address in a member's hello replaces the stored one.
struct AddressRule {
    /// Whether certificates prove the nodes' names. Without them, any node that claims a member's incarnation could change its address.
    let provesNames: Bool
    /// Whether the member is the cluster's only one, so that no other node could test the member's guessed address.
    let isAlone: Bool
    /// Whether the configuration already has a member at the address in the hello.
    let isTaken: Bool
    /// Whether the leader has reached the member at the address in the hello, and not at the stored one.
    let isReached: Bool

    func address(stored: String, hello: Hello) -> String {
        guard provesNames, !isTaken, !hello.listenAddress.isEmpty else { return stored }
        guard hello.isAddressGuessed, !isAlone else { return hello.listenAddress }
        // The member has only guessed this address, and an operator may have stored a better one. So use the guess only if the leader
        // reaches the member there and not at the stored address.
        return isReached && !hello.guessesAnotherName(than: stored) ? hello.listenAddress : stored
    }

    /// The host part of `host:port`. An IPv6 address keeps its brackets.
    static func host(of address: String) -> Substring { address[..<(address.lastIndex(of: ":") ?? address.endIndex)] }

    static func isNumeric(_ host: Substring) -> Bool { host.first == "[" || host.allSatisfy { $0.isNumber || $0 == "." } }
}

extension Hello {
    /// Whether the sender's address is a guessed host name that differs from the stored host. In a cluster of several members, such a name
    /// never replaces the stored address, because the leader may resolve it through a search domain that the other members lack.
    func guessesAnotherName(than stored: String) -> Bool {
        let guess: Substring = AddressRule.host(of: listenAddress)
        return isAddressGuessed && !AddressRule.isNumeric(guess) && guess != AddressRule.host(of: stored)
    }
}
