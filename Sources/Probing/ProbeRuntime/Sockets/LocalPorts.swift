import EventLoops
import NameResolution
import Synchronization

/// Finds the servers for which the probes could use up the local ports. Any thread may use it.
///
/// The side that closes a connection first keeps its port for a minute (TIME_WAIT), unless a reset follows. Linux can use each local port
/// once for each server, so only many targets on one address and port can use them up.
public final class LocalPorts: Sendable {
    struct Server: Hashable, Sendable, CustomStringConvertible {
        let address: NetworkAddress
        let port: UInt16

        var description: String { address.isIPv6 ? "[\(address)]:\(port)" : "\(address):\(port)" }
    }

    /// How many local ports the probes of a server take.
    enum Demand {
        case low
        /// The server may soon be crowded. Its targets begin their trials (see `SocketCloser`), so that their resets can start in time.
        case rising
        /// More than the server's share, so its connections should end with a reset.
        case crowded
    }

    private struct Tally {
        /// How many ports one server may take in a minute; nil while nothing is counted.
        var share: Int?
        var minuteEnd: Int64 = 0
        var closes: [Server: Int] = [:]
        /// The servers that have exceeded the share in this minute or in the one before.
        var crowded: Set<Server> = []

        mutating func advance(to now: Int64) {
            guard let share, now >= minuteEnd else { return }
            crowded = now < minuteEnd + LocalPorts.minute ? crowded.filter { closes[$0, default: 0] > share } : []
            closes.removeAll(keepingCapacity: true)
            minuteEnd = now + LocalPorts.minute
        }
    }

    private static let minute: Int64 = 60 * MonotonicClock.second
    private let tally: Mutex<Tally> = Mutex(Tally())

    /// Sets the number of the machine's local ports. No server is crowded before the first call.
    ///
    /// A server's share is a sixth of them, so that five nodes on one machine do not use them up. Connecting gets much slower once half
    /// are in use.
    public func setCount(_ count: Int) { tally.withLock { $0.share = count / 6 } }

    /// The addresses and ports of the crowded servers.
    public var crowdedServers: Set<String> {
        tally.withLock { tally in
            tally.advance(to: MonotonicClock.now)
            return Set(tally.crowded.map(\.description))
        }
    }

    /// Counts a connection that the probe closes first, and returns the demand of its server.
    ///
    /// Connections count even if they are reset. Otherwise the resets would stop as soon as they help.
    func countClose(to server: Server, at now: Int64) -> Demand {
        tally.withLock { tally in
            guard let share = tally.share else { return .low }
            tally.advance(to: now)
            let closes: Int = tally.closes[server, default: 0] + 1
            tally.closes[server] = closes
            if closes > share { tally.crowded.insert(server) }
            return tally.crowded.contains(server) ? .crowded : closes > share / 8 ? .rising : .low
        }
    }
}
