import CProbes
import ClusterHealth
import Glibc
import RaftCore

/// The addresses of the targets' names; confined to the thread of the probes.
///
/// c-ares asks the name servers about many names at once, without a thread for each. So:
/// - A name has at most one lookup under way, and no lookup waits for another, up to `maximumLookups`.
/// - Its addresses are used for as long as the answer holds, or until a probe fails. Then another lookup begins, and the old addresses
///   stay in use meanwhile.
/// - When the name servers fall silent, the last good addresses stay in use too.
@safe final class NameTable {
    /// What is known of a name now.
    enum Answer {
        case addresses([NetworkAddress])
        case problem(TargetProblem)
        /// A lookup is under way. `resolved` tells the end.
        case waiting
    }

    private struct Name {
        var addresses: [NetworkAddress] = []
        /// Of the last lookup, when the name has no address.
        var problem: TargetProblem?
        var holdsUntil: Int64 = 0
        /// When the last lookup began.
        var askedAt: Int64 = 0
        var isBeingLookedUp = false
        var failuresInARow = 0
        /// Probes that wait for the first answer.
        var waiting: [ProbeKey] = []
    }

    /// Lookups under way at once. Others wait for their turn.
    static let maximumLookups = 1_024
    /// In nanoseconds. Answers without a time to live come from the hosts file.
    private static let (usual, longest) = (60 * second, 3_600 * second)
    private static let second: Int64 = 1_000_000_000
    private static let resolverFile = "/etc/resolv.conf"

    private let epoll: Int32
    /// Another server than the system's, for tests: `address:port`.
    private let server: String?
    /// Between two probes of a target, in nanoseconds. A name is not looked up more often.
    private let interval: Int64
    private var resolver: OpaquePointer?
    private var names: [String: Name] = [:]
    /// Names that wait for their lookup, in order from `nextTurn` on.
    private var turns: [String] = []
    private var nextTurn = 0
    private var underWay = 0
    private var fileMark: FileMark?
    private var fileCheckedAt: Int64 = 0
    /// Probes whose wait is over, because their name was looked up. The owner takes them.
    private(set) var resolved: [ProbeKey] = []

    init(epoll: Int32, server: String?, interval: Int64) {
        self.epoll = epoll
        self.server = server
        self.interval = interval
    }

    /// Ends all lookups.
    func close() {
        let closed = unsafe resolver
        unsafe resolver = nil
        unsafe quorum_resolver_close(closed)
    }

    func takeResolved() -> [ProbeKey] {
        guard !resolved.isEmpty else { return [] }
        defer { resolved = [] }
        return resolved
    }

    /// Forgets names that no target has any more.
    func keep(_ wanted: Set<String>) { names = names.filter { wanted.contains($0.key) || $0.value.isBeingLookedUp } }

    /// Says what is known of a name, and begins a lookup when that is old.
    func find(_ host: String, for probe: ProbeKey, at now: Int64) -> Answer {
        if now >= (names[host]?.holdsUntil ?? .min) { look(up: host, at: now) }
        guard let name = names[host] else { return .waiting }
        if !name.addresses.isEmpty { return .addresses(name.addresses) }
        if name.isBeingLookedUp {
            names[host]?.waiting.append(probe)
            return .waiting
        }
        return .problem(name.problem ?? TargetProblem(.nameServer))
    }

    /// A probe of the name's server has failed. The server may have moved, so the next probe gets a new answer.
    func doubt(_ host: String, at now: Int64) {
        guard let name = names[host], !name.addresses.isEmpty, now - name.askedAt >= interval else { return }
        look(up: host, at: now)
    }

    private func look(up host: String, at now: Int64) {
        guard names[host]?.isBeingLookedUp != true else { return }
        names[host, default: Name()].isBeingLookedUp = true
        names[host]?.askedAt = now
        turns.append(host)
        beginLookups(at: now)
    }

    /// The addresses that are known, without a lookup.
    func known(_ host: String) -> Answer {
        guard let name = names[host] else { return .problem(TargetProblem(.nameServer)) }
        return name.addresses.isEmpty ? .problem(name.problem ?? TargetProblem(.nameServer)) : .addresses(name.addresses)
    }

    // MARK: Lookups

    var isBusy: Bool { underWay > 0 }

    /// A socket of the lookups is ready.
    func process(socket: Int32, events: UInt32, at now: Int64) {
        guard let resolver = unsafe resolver else { return }
        unsafe quorum_resolver_process(resolver, socket, events)
        beginLookups(at: now)
    }

    /// Gives up questions that have waited for long enough, and asks the next server.
    func processTimeouts(at now: Int64) { if isBusy { process(socket: -1, events: 0, at: now) } }

    private func beginLookups(at now: Int64) {
        guard nextTurn < turns.count else { return }
        followResolverFile(at: now)
        while underWay < NameTable.maximumLookups, nextTurn < turns.count {
            let host = turns[nextTurn]
            nextTurn += 1
            if nextTurn == turns.count { (turns, nextTurn) = ([], 0) }
            if unsafe resolver == nil { unsafe resolver = quorum_resolver_open(epoll, EventSource.namesSlot, server) }
            guard let resolver = unsafe resolver else {
                ended(host, Int32(QUORUM_NAME_UNANSWERED), [])
                continue
            }
            underWay += 1
            let lookup = Lookup(table: self, host: host)
            unsafe quorum_resolver_find(
                resolver, host,
                { context, result, addresses, count in
                    guard let context = unsafe context else { return }
                    let lookup = unsafe Unmanaged<Lookup>.fromOpaque(context).takeRetainedValue()
                    lookup.table.underWay -= 1
                    lookup.table.ended(lookup.host, result, unsafe Array(UnsafeBufferPointer(start: addresses, count: Int(count))))
                }, Unmanaged.passRetained(lookup).toOpaque())
        }
    }

    private final class Lookup {
        let table: NameTable
        let host: String

        init(table: NameTable, host: String) {
            self.table = table
            self.host = host
        }
    }

    private func ended(_ host: String, _ result: Int32, _ found: [quorum_address]) {
        guard var name = names[host] else { return }
        let now = MonotonicClock.now
        name.isBeingLookedUp = false
        resolved += name.waiting
        name.waiting = []
        if found.isEmpty {
            // Soon again at first, and then less and less often.
            name.holdsUntil = now + min(NameTable.usual, interval / 4 << Int64(min(name.failuresInARow, 16)))
            name.failuresInARow += 1
            name.problem = TargetProblem(result == QUORUM_NAME_UNKNOWN ? .nameNotFound : .nameServer)
            // A name that was deleted. Its address may belong to another machine now.
            if result == QUORUM_NAME_UNKNOWN { name.addresses = [] }
        } else {
            let seconds = found.map(\.seconds).min() ?? 0
            let life = seconds > 0 ? min(Int64(seconds) * NameTable.second, NameTable.longest) : NameTable.usual
            let addresses = found.map { NetworkAddress($0) }
            // Name servers rotate their answers. In the order that stays, the probe after a failure gets another address.
            if Set(addresses) != Set(name.addresses) { name.addresses = addresses }
            name.holdsUntil = now + max(interval, life)
            name.failuresInARow = 0
        }
        names[host] = name
    }

    /// The resolver reads the file only once. A machine may get its name servers after the start, or others later.
    private func followResolverFile(at now: Int64) {
        guard now - fileCheckedAt > 10 * NameTable.second else { return }
        fileCheckedAt = now
        var facts = Glibc.stat()
        let isThere = unsafe stat(NameTable.resolverFile, &facts) == 0
        let mark = isThere ? FileMark(inode: facts.st_ino, seconds: facts.st_mtim.tv_sec, nanoseconds: facts.st_mtim.tv_nsec) : nil
        guard mark != fileMark else { return }
        fileMark = mark
        // Lookups under way end without an answer, and begin again with the next probe.
        close()
    }

    private struct FileMark: Equatable {
        var inode: UInt
        var seconds: Int
        var nanoseconds: Int
    }
}
