import Dispatch
import Synchronization

/// Checks passwords one at a time, away from the event loops, and remembers those that were right.
///
/// A check with bcrypt takes 59 ms at cost 10 and 326 ms at cost 12, and a Prometheus sends its password with every scrape.
final class PasswordChecks: Sendable {
    let turns = Turns()
    /// The cache of successful logins. Each entry joins the user's name, the bcrypt hash, and a fast salted hash of the password.
    private let known = Mutex<Set<String>>([])
    private let quickSetting: String
    /// The queue on which bcrypt runs, because it would otherwise block one of the few threads that run tasks.
    private let hashing: DispatchQueue = DispatchQueue(label: "passwords")

    /// The size limit of `known`. Only changed passwords can give it more entries than there are users.
    private static let maximumKnown = 1_000

    init() {
        let letters = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789./")
        let salt = String((0..<16).compactMap { _ in letters.randomElement() })
        // SHA-256 with the least cost, about a millisecond.
        quickSetting = "$5$rounds=1000$\(salt)$"
    }

    /// Checks a name and password. Credentials that are not in the cache wait in a queue for bcrypt.
    ///
    /// - Parameter users: bcrypt hashes by name; at least one.
    func check(_ credentials: Credentials, users: [String: String], host: String) async -> WebSecurity.Admission {
        // Run bcrypt for an unknown name too, so that the response time does not reveal which names exist.
        let isUser = users[credentials.name] != nil
        guard let hash = users[credentials.name] ?? users.values.max(by: { Self.cost($0) < Self.cost($1) }),
            let quick = PasswordHashing.hash(credentials.password, setting: quickSetting)
        else { return .denied }
        let mark = "\(credentials.name):\(hash)\(quick)"
        if isKnown(mark) { return .granted }
        guard await turns.enter(host) else { return .busy }
        var hasFailed: Bool?
        defer { turns.leave(host, hasFailed: hasFailed) }
        // The same password may have been checked while this one waited.
        if isKnown(mark) { return .granted }
        guard let isRight = await isRight(credentials.password, hash) else { return .denied }
        hasFailed = !isRight || !isUser
        guard isRight, isUser else { return .denied }
        known.withLock { known in
            if known.count >= Self.maximumKnown { known.removeAll() }
            known.insert(mark)
        }
        return .granted
    }

    private func isKnown(_ mark: String) -> Bool { known.withLock { $0.contains(mark) } }

    /// Whether the password matches the bcrypt hash. Returns nil if the task is cancelled because the server stops.
    private func isRight(_ password: [UInt8], _ hash: String) async -> Bool? {
        guard !Task.isCancelled else { return nil }
        return await withCheckedContinuation { continuation in
            hashing.async { continuation.resume(returning: PasswordHashing.hash(password, setting: hash) == hash) }
        }
    }

    /// The cost of a bcrypt hash: the two digits `10` in `$2y$10$…`.
    private static func cost(_ hash: String) -> Substring { hash.dropFirst(4).prefix(2) }
}
