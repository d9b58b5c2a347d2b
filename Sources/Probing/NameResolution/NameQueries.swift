/// Sends the queries of a lookup: `NameServers` itself, or a layer above it that corrects misleading replies.
protocol NameQueries {
    /// Asks for a name's addresses in one family. `completion` runs once, in a later iteration of the event loop.
    func query(_ name: String, _ family: AddressChoice.Family, known: NameServers.Known, completion: @escaping (Reply) -> Void)

    /// Runs `body` on the resolver's thread after so many nanoseconds.
    func schedule(after delay: Int64, _ body: @escaping () -> Void)
}

extension NameQueries {
    /// Sends a control query, which shows how the server responds to a name that does not exist. The name is random, so that no cache can
    /// respond in place of a dead server.
    func askControl(below domain: String, _ family: AddressChoice.Family, completion: @escaping (Reply) -> Void) {
        query("quorum-\(UInt32.random(in: 0 ... .max)).\(domain)", family, known: .nothing, completion: completion)
    }
}
