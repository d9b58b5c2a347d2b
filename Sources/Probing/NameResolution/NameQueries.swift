/// Sends the queries of a lookup: `NameServers` itself, or a layer above it that corrects misleading replies.
protocol NameQueries {
    /// - Parameter completion: runs once, in a later turn of the loop.
    func query(_ name: String, _ family: AddressChoice.Family, known: NameServers.Known, completion: @escaping (Reply) -> Void)

    /// Runs `body` on the resolver's thread after so many nanoseconds.
    func schedule(after delay: Int64, _ body: @escaping () -> Void)
}

extension NameQueries {
    /// Asks for a name that nobody has. The name is random, so that no cache responds for a dead server.
    func askControl(below domain: String, _ family: AddressChoice.Family, completion: @escaping (Reply) -> Void) {
        query("quorum-\(UInt32.random(in: 0 ... .max)).\(domain)", family, known: .nothing, completion: completion)
    }
}
