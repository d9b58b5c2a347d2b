import StatusDocuments

extension ExampleCluster {
    /// A list of servers is in force, and all of them are up.
    mutating func watch(servers count: Int) {
        status.targets = TargetsSummaryDocument(counts: TargetCountsDocument(up: count))
        targets = TargetsDocument(total: 0, groups: [], targets: [])
        record.targets = [TargetEventDocument(event: "list", count: count, at: timestamp(secondsAgo: 3_000))]
    }

    /// All servers of a rack die, after three others that have nothing to do with it. One more is in maintenance, and so is another rack.
    mutating func killRack(_ rack: String, of size: Int, secondsAgo: Double) {
        let labels = LabelsDocument([("rack", rack)])
        let counts = TargetCountsDocument(down: size)
        let group = TargetGroupDocument(
            label: "rack", value: rack, counts: counts, since: timestamp(secondsAgo: secondsAgo), reason: "silent")
        let others = [("web42", "refused", 4_000.0), ("db3", "status 503", 700), ("web99", "name not found", 90)].map { name, reason, age in
            TargetDocument(
                name: name, address: "\(name).example:443", labels: LabelsDocument([("rack", "r2"), ("job", "node")]), state: "down",
                isUp: false, since: timestamp(secondsAgo: age), reason: reason)
        }
        let maintained = TargetDocument(
            name: "web7", address: "web7.example:443", labels: LabelsDocument([("rack", "r1")]), state: "maintenance", isUp: false,
            since: timestamp(secondsAgo: 900), reason: "silent",
            maintenance: MaintenanceDocument(until: timestamp(secondsAgo: -3_600), reason: "new disk"))
        let aside = TargetGroupDocument(
            label: "rack", value: "r5", counts: TargetCountsDocument(maintenance: 20),
            maintenance: MaintenanceDocument(until: timestamp(secondsAgo: -7_200), reason: "new switch"))
        let total = status.targets?.counts.total ?? 0
        status.targets = TargetsSummaryDocument(
            counts: TargetCountsDocument(up: total - size - 24, down: size + 3, maintenance: 21), down: others.map(\.name), groups: [group],
            revision: 1)
        targets = TargetsDocument(total: size + 24, groups: [group, aside], targets: others + [maintained])
        let death = TargetEventDocument(
            event: "down", count: size, names: (1...32).map { "\(rack)-\($0)" }, labels: labels, reason: "silent",
            at: timestamp(secondsAgo: secondsAgo))
        record.targets?.append(death)
    }
}
