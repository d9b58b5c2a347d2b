import ClusterHealth
import NameResolution
import ProbeRuntime
import Synchronization

/// Carries out the decisions of `MySQLLogins` for one address and port. All targets and all requests to `/probe` share its state, because
/// the server counts their errors together.
public struct MySQLServer: Hashable, Sendable {
    let address: NetworkAddress
    let port: UInt16

    typealias Waiter = @Sendable (ProbeResult) -> Void

    struct Entry {
        var logins: MySQLLogins = MySQLLogins()
        /// The probes that wait for the login in flight.
        var waiting: [Waiter] = []
        /// The probes that wait for the knock in flight. A knock becomes a broken handshake if this process stalls, so they share one.
        var knocking: [Waiter] = []

        var isIdle: Bool { waiting.isEmpty && knocking.isEmpty }
    }

    /// A healthy server has an entry only while a login is in flight, and for ten minutes after a login has outlasted a probe.
    private static let entries: Mutex<[MySQLServer: Entry]> = Mutex([:])
    /// This is more than a cluster has targets, but `/probe` can name any number of servers.
    private static let maximumEntries: Int = 65_536

    /// Whether a server holds a login of this process. The login would keep its connection on the server even if this process exited.
    public static var holdsALogin: Bool { entries.withLock { $0.values.contains(where: \.logins.isHeld) } }

    /// - Parameter name: the server's name for TLS.
    func probe(_ run: ProbeRun, name: String) {
        let waiter: Waiter = run.waitForSharedProbe()
        var isFirstToKnock: Bool = false
        let lastChance: MySQLLogins.Instant? = run.withLessons { $0.lastChance }
        let plan: MySQLLogins.Plan = withEntry { entry in
            let plan: MySQLLogins.Plan = entry.logins.plan(timeout: run.remaining, lastChance: lastChance, at: .now)
            if plan == .knock { entry.knocking.append(waiter) } else { entry.waiting.append(waiter) }
            isFirstToKnock = entry.knocking.count == 1
            return plan
        }
        run.onFinish = {
            if run.outcome == .failure(.refused) { withEntry { $0.logins.foundClosed() } }
            run.loginObstacle = withEntry { $0.logins.obstacle }
        }
        if plan != .knock { run.onTimeout = { timeOut(run) } }
        switch plan {
        case .logIn: MySQLLogin(to: self, name: name, for: run).start()
        case .join: break
        case .knock: if isFirstToKnock { knock(for: run) }
        }
    }

    /// Finishes a run that has waited for the login in vain.
    func timeOut(_ run: ProbeRun) {
        switch withEntry({ $0.logins.stage }) {
        case .connecting: run.fail(.silent, "timed out in the connect phase")
        case .connected: run.failAsHanging()
        case .greeted, nil: repeatVerdict(run)
        }
    }

    func withEntry<Value: Sendable>(_ body: (inout Entry) -> Value) -> Value {
        Self.entries.withLock { entries in
            var entry: Entry = entries.removeValue(forKey: self) ?? Entry()
            let value: Value = body(&entry)
            if entries.count >= Self.maximumEntries, let idle = entries.firstIndex(where: { $0.value.isIdle }) {
                entries.remove(at: idle)
            }
            if !entry.logins.isBlank || !entry.isIdle { entries[self] = entry }
            return value
        }
    }

    private func knock(for probe: ProbeRun) {
        let run: ProbeRun = probe.startSharedProbe { result in
            let waiting: [Waiter] = withEntry { exchange(&$0.knocking, with: []) }
            for waiter in waiting { waiter(result) }
        }
        run.knock(at: [address], port: port) { repeatVerdict(run) }
    }

    private func repeatVerdict(_ run: ProbeRun) {
        let delay: String = "the server delays or limits logins"
        switch withEntry({ $0.logins.lastVerdict(at: .now) }) {
        case .up(let note): run.succeed(note: note.isEmpty ? delay : "\(delay); at the last one: \(note)")
        case .down(let problem, let detail, _): run.fail(problem, "\(delay); at the last one: \(detail)")
        case nil: run.giveUp("a MySQL server delays logins, as connection_control does without the account in docs/databases.md")
        }
    }
}
