/// What a target's server sends unasked, as far as the probes that only connect have heard it, and when they listen for it.
///
/// The first connection stays open for the greeting, because a proxy passes nothing on after the client's FIN. The server may have been
/// frozen or starting then. So now and then, a later connection is read after its FIN, which the server cannot tell from a plain close.
public struct ServerGreeting: Sendable {
    /// The first bytes of the greeting. Empty until one has come.
    public private(set) var bytes: [UInt8] = []
    private var connections: Int = 0

    enum Listening {
        case beforeClosing, afterClosing
    }

    static let keptBytes: Int = 8
    /// Three probers that share an address then learn of MySQL's greeting before it has counted 100 errors.
    private static let connectionsPerListening: Int = 24

    mutating func heard(_ greeting: ArraySlice<UInt8>) { if bytes.isEmpty { bytes = Array(greeting.prefix(Self.keptBytes)) } }

    /// Counts an unused connection, and returns whether to listen on it.
    mutating func takeTurn() -> Listening? {
        guard bytes.isEmpty else { return nil }
        defer { connections += 1 }
        return connections == 0 ? .beforeClosing : connections.isMultiple(of: Self.connectionsPerListening) ? .afterClosing : nil
    }
}
