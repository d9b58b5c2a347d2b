import Streams

extension Exporter {
    /// The IP addresses at which a node would dial a host, for `init`. It blocks, and returns none if the lookup fails.
    public static func addresses(of host: String) -> [String] {
        do {
            return try SystemNames.addresses(of: host).compactMap(\.ip)
        } catch {
            // `init` then asks the user for the address.
            return []
        }
    }
}
