import EventLoops

/// Remembers whether an HTTPS server closes a connection by itself, or only after the client has.
///
/// It holds only the servers that have not closed right after their response. Each is forgotten after five minutes, because another server
/// may have taken its place.
struct ClosingHabits {
    private var habits: [LocalPorts.Server: Habit] = [:]
    private var nextSweep: Int64 = 0

    private struct Habit {
        let closesByItself: Bool
        let until: Int64
    }

    private static let memory: Int64 = 300 * MonotonicClock.second

    func waitsForClient(_ server: LocalPorts.Server, at now: Int64) -> Bool { habit(of: server, at: now)?.closesByItself == false }

    /// Records whether the server has closed a connection while the probe waited for that.
    ///
    /// A server that has recently closed by itself keeps that habit, because it may only have been busy. Otherwise one late close would
    /// make all its probes close first, and each of them would take a local port.
    mutating func note(_ server: LocalPorts.Server, hasClosed: Bool, at now: Int64) {
        if now >= nextSweep {
            habits = habits.filter { now < $0.value.until }
            nextSweep = now + Self.memory
        }
        guard hasClosed || habit(of: server, at: now) == nil else { return }
        habits[server] = Habit(closesByItself: hasClosed, until: now + Self.memory)
    }

    private func habit(of server: LocalPorts.Server, at now: Int64) -> Habit? { habits[server].flatMap { now < $0.until ? $0 : nil } }
}
