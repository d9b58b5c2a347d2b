import WireFormat

/// Decides on the leader whether the address in a member's hello replaces the stored one.
///
/// The table is in docs/membership.md, under "Which address counts".
struct AddressRule {
    /// Without certificates, any node that shows a member's incarnation could take its address.
    let provesNames: Bool
    /// Whether the member is the only one, so that nobody could try its guess.
    let isAlone: Bool
    /// Whether a member is stored with the address in the hello.
    let isTaken: Bool
    /// Whether the leader has reached the member at the address in the hello, and not at the stored one.
    let isReached: Bool

    func address(stored: String, hello: Hello) -> String {
        guard provesNames, !isTaken, !hello.listenAddress.isEmpty else { return stored }
        guard hello.isAddressGuessed, !isAlone else { return hello.listenAddress }
        // An operator may have added the member under a better address than its own guess.
        return isReached && !hello.guessesAnotherName(than: stored) ? hello.listenAddress : stored
    }

    /// An IPv6 address keeps its brackets.
    static func host(of address: String) -> Substring { address[..<(address.lastIndex(of: ":") ?? address.endIndex)] }

    static func isNumeric(_ host: Substring) -> Bool { host.first == "[" || host.allSatisfy { $0.isNumber || $0 == "." } }
}

extension Hello {
    /// Such a name never replaces the stored address. The leader may resolve it through a search domain that the other members lack.
    func guessesAnotherName(than stored: String) -> Bool {
        let guess: Substring = AddressRule.host(of: listenAddress)
        return isAddressGuessed && !AddressRule.isNumeric(guess) && guess != AddressRule.host(of: stored)
    }
}
