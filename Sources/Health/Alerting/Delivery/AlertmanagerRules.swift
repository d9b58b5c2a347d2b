import ClusterHealth
import RaftCore

/// The leader's `QuorumAlertmanagerFailing`. Every node posts all the time, so a new leader knows how long a failure has lasted.
struct AlertmanagerRules: Sendable {
    private let sender: AlertSender
    /// The URLs about which it fires.
    private var failing: [String] = []

    init(_ sender: AlertSender) { self.sender = sender }

    mutating func adopt(_ found: [Alert]) { failing += found.filter { $0.name == .alertmanagerFailing }.map(\.subject.member) }

    /// - Parameter pulses: at the positions of the Alertmanagers.
    mutating func evaluate(_ pulses: [Courier.Routine], at now: MonotonicInstant) -> [Alert] {
        // Only another one can tell of it.
        let mayStart: Bool = pulses.contains { $0.worked != nil }
        let former: [String] = failing
        failing = zip(sender.alertmanagers, pulses).compactMap { url, pulse -> String? in
            guard sender.sendsWarnings, pulse.worked == nil else { return nil }
            let hasLasted: Bool = pulse.trouble.map { $0.since + max(sender.setupWait, Trouble.tolerated) <= now } ?? false
            return former.contains(url) || mayStart && hasLasted ? url : nil
        }
        return failing.map(sender.alertmanagerFailing)
    }
}
