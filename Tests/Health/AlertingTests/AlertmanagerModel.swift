import Alerting
import ClusterHealth

/// Alertmanager's store of alerts. `AlertmanagerModelTests` compares it with the real one. Times are milliseconds of its own clock.
struct AlertmanagerModel {
    struct Stored {
        var alert: Alert
        var startsAt: Int64
        var endsAt: Int64
        let updatedAt: Int64
    }

    private var stored: [Stored] = []
    /// `--alerts.per-alertname-limit`.
    var limit: Int?
    var notifier = NotifierModel()

    func firing(at now: Int64) -> [Stored] { stored.filter { $0.endsAt > now } }

    /// - Returns: the status. The valid alerts are stored in any case.
    mutating func post(_ postings: [Posting], at now: Int64) -> Int {
        let valid = postings.filter { $0.startsAt <= $0.endsAt }
        for posting in valid {
            var new = Stored(
                alert: posting.alert, startsAt: posting.startsAt.milliseconds, endsAt: posting.endsAt.milliseconds, updatedAt: now)
            if let position = stored.firstIndex(where: { $0.alert.labels == new.alert.labels }) {
                let old = stored[position]
                if [new.startsAt, new.endsAt].contains(where: { $0 > old.startsAt && $0 < old.endsAt }) {
                    new.startsAt = min(new.startsAt, old.startsAt)
                    if new.endsAt > now || old.endsAt <= now { new.endsAt = max(new.endsAt, old.endsAt) }
                }
                stored[position] = new
            } else if limit.map({ firing(at: now).count { $0.alert.name == new.alert.name } < $0 }) ?? true {
                stored.append(new)
            } else {
                continue
            }
            notifier.take(new, at: now)
        }
        return valid.count == postings.count ? 200 : 400
    }

    func list(only names: [Alert.Name]? = nil, at now: Int64) -> [ListedAlert] {
        firing(at: now).filter { one in names?.contains { $0 == one.alert.name } ?? true }.map {
            var listed = ListedAlert($0.alert, startsAt: WallTime(milliseconds: $0.startsAt), endsAt: WallTime(milliseconds: $0.endsAt))
            listed.updatedAt = WallTime(milliseconds: $0.updatedAt)
            return listed
        }
    }

    mutating func restart() {
        stored = []
        notifier.restart()
    }
}

extension Alert {
    subscript(label: String) -> String { labels.first { $0.name == label }?.value ?? "" }

    /// Its member, without what the simulation's renames have appended.
    var who: String { String(self["member"].prefix { $0 != "." && $0 != "#" }) }

    var identity: [String] { labels.map { "\($0.name)=\($0.value)" } }

    init(_ member: String, name: Name = .serverDown, severity: String = "critical", summary: String = "") {
        let labels = [("alertname", name.rawValue), ("member", member), ("severity", severity)].map { Target.Label(name: $0, value: $1) }
        self.init(labels: labels, annotations: [Target.Label(name: "summary", value: summary)])
    }
}
