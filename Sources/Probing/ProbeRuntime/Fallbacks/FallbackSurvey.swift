public import ClusterHealth
public import NameResolution
public import RaftCore

/// What one prober knows of each way to a target. It chooses the next `Visit`, and says whether the target needs a fallback.
public struct FallbackSurvey: Sendable {
    /// In the order of their next visits. There are no addresses while the name has only one.
    public private(set) var entries: [Entry] = []
    /// The ways that have begun to fail while the target was up, or have returned, for the record.
    public internal(set) var changes: [(way: Way, result: ProbeResult)] = []
    private let began: MonotonicInstant
    private var nextVisit: MonotonicInstant
    /// Only an ordinary success is followed by a visit. So visits delay no confirmation, and a target with a long interval keeps
    /// probes that count for `slow` and `unreliable`.
    private var mayVisit: Bool = false
    /// Once this prober has seen a cause of the warning, it no longer suspects the addresses that it has never seen working.
    private var hasSeenCause: Bool = false

    public enum Way: Equatable, Sendable {
        case address(NetworkAddress)
        case gzip

        public var address: NetworkAddress? { if case .address(let address) = self { address } else { nil } }
    }

    public struct Entry: Sendable {
        public let way: Way
        /// Of the last result; nil before the first.
        public fileprivate(set) var ended: MonotonicInstant?
        public fileprivate(set) var problem: TargetProblem?
        public fileprivate(set) var certificates: ShownCertificates?
        /// Whether its failure is the prober's own: it has no IPv6.
        public fileprivate(set) var isOutOfReach: Bool = false
        /// Whether it may be the cause of a warning from before this prober's start.
        fileprivate let isInherited: Bool
        fileprivate var workedAt: MonotonicInstant?
        /// Whether its last result is a failure that customers would meet.
        fileprivate var isSuspect: Bool = false
        fileprivate var failedVisits: UInt8 = 0
        fileprivate var isInRecord: Bool = false

        /// Whether it raises the warning.
        public var isFailing: Bool { failedVisits >= FallbackSurvey.visitsToWarn }
    }

    /// A little under a minute, so that the probe which is due after a minute is never too early.
    private static let spacing: Duration = .seconds(57)
    /// So many span two minutes, which a server's restart does not.
    private static let visitsToWarn: UInt8 = 3
    private static let memory: Duration = .seconds(86_400)
    private static let absence: Duration = .seconds(3_600)

    init(at now: MonotonicInstant) { (began, nextVisit) = (now, now + Self.spacing) }

    /// Of all present addresses.
    public var certificates: ShownCertificates? {
        entries.reduce(nil) { all, entry in all?.joined(with: entry.certificates) ?? entry.certificates }
    }

    /// False while a way that this prober has not tried yet may be the cause of a warning.
    public var isComplete: Bool { !entries.contains { $0.isInherited && $0.ended == nil } }

    /// Nil when this prober cannot tell yet.
    public var needsFallback: Bool? {
        if entries.contains(where: \.isFailing) { return true }
        return isComplete && !entries.contains { $0.isSuspect || mayHaveWorked($0) } ? false : nil
    }

    /// Takes the result of a lookup.
    mutating func keep(_ found: [NetworkAddress], at now: MonotonicInstant) {
        let addresses: [NetworkAddress] = found.count > 1 ? found : []
        entries.removeAll { entry in entry.way.address.map { !addresses.contains($0) } ?? false }
        for address in addresses where !entries.contains(where: { $0.way == .address(address) }) {
            entries.append(Entry(way: .address(address), isInherited: now == began))
        }
    }

    /// The way with which the next probe begins, if a visit is due. A suspect goes first, so that many addresses do not delay its warning.
    mutating func takeVisit(besides winner: NetworkAddress?, at now: MonotonicInstant) -> Way? {
        guard mayVisit, now >= nextVisit else { return nil }
        let others: [Int] = entries.indices.filter { entries[$0].way == .gzip || entries[$0].way.address != winner }
        guard let position = others.last(where: { entries[$0].isSuspect && !entries[$0].isFailing }) ?? others.first else { return nil }
        let entry: Entry = entries.remove(at: position)
        entries.append(entry)
        (mayVisit, nextVisit) = (false, now + Self.spacing)
        return entry.way
    }

    /// - Parameter isUp: whether the probe as a whole has succeeded.
    mutating func record(_ result: ProbeResult, of way: Way, isUp: Bool, isVisit: Bool = false) {
        guard result.obstacle == nil, let position = entries.firstIndex(where: { $0.way == way }) else { return }
        var entry: Entry = entries[position]
        (entry.ended, entry.problem) = (result.ended, result.problem)
        // A server that is away for a while comes back with the same certificate.
        let isAway: Bool = !result.isSuccess && entry.workedAt.map { result.ended - $0 < Self.absence } == true
        if way != .gzip { entry.certificates = result.certificates ?? (isAway ? entry.certificates : nil) }
        entry.isOutOfReach = result.problem?.kind == .unreachable && way.address.map { $0.isIPv6 && !$0.isRoutable } == true
        if result.isSuccess { entry.workedAt = result.ended }
        if isUp || result.isSuccess {
            entry.isSuspect = Self.counts(result, against: entry)
            entry.failedVisits = entry.isSuspect ? min(entry.failedVisits + (isVisit ? 1 : 0), Self.visitsToWarn) : 0
            if entry.isInRecord ? result.isSuccess : entry.isSuspect {
                entry.isInRecord.toggle()
                changes.append((way, result))
            }
        }
        hasSeenCause = hasSeenCause || entry.isFailing
        entries[position] = entry
    }

    mutating func conclude(_ verdict: ProbeResult, avoidsGzip: Bool) {
        mayVisit = verdict.isSuccess && !verdict.isVisit
        if verdict.problem?.kind == .nameNotFound, verdict.address == nil { keep([], at: verdict.ended) }
        guard verdict.isSuccess, avoidsGzip != entries.contains(where: { $0.way == .gzip }) else { return }
        guard !avoidsGzip else { return entries.append(Entry(way: .gzip, isInherited: true)) }
        record(verdict, of: .gzip, isUp: true)
        entries.removeAll { $0.way == .gzip }
    }

    private static func counts(_ result: ProbeResult, against entry: Entry) -> Bool {
        guard let problem = result.problem, !result.isBlemish, !entry.isOutOfReach else { return false }
        if [.status, .certificate, .malformed].contains(problem.kind) { return true }
        // Compression holds back streams, so its timeouts say nothing.
        if entry.way == .gzip { return problem.kind == .closed }
        // A standby never responds, and a port forwarder in front of one closes the connection.
        return entry.workedAt.map { result.ended - $0 < memory } ?? false
    }

    /// Whether an address that does not respond may have worked within the last day, before this prober's start.
    private func mayHaveWorked(_ entry: Entry) -> Bool {
        guard !hasSeenCause, entry.isInherited, entry.way != .gzip, entry.workedAt == nil, !entry.isOutOfReach else { return false }
        return (entry.ended ?? began) - began < Self.memory
    }
}
