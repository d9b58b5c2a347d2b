public import ClusterHealth
public import RaftCore
public import StatusDocuments

extension SetupDocument {
    /// Compares the set-ups that the members report. The samples in old stores have none.
    public init(comparing view: ClusterHealthView, own: NodeID?, now: WallTime) {
        self.init()
        func some<Item>(_ items: [Item]) -> [Item]? { items.isEmpty ? nil : items }
        let all: [(id: NodeID, row: MemberRow, sample: HealthSample)] = view.rows.compactMap { id, row in
            row.sample.flatMap { $0.setup.isReported ? (id, row, $0) : nil }
        }.sorted { $0.row.name < $1.row.name }
        // List the certificates of down members too, because an expired certificate may be why they are down. The later checks skip down
        // members, because the rest of their last report may be out of date.
        expiringCertificates = some(
            all.compactMap { member in
                member.sample.setup.certificateExpiry.map {
                    Certificate(
                        member: member.row.name, certificate: member.sample.setup.certificate,
                        expires: Timestamp(milliseconds: $0.milliseconds), now: Timestamp(milliseconds: now.milliseconds))
                }
            })
        let running: [(id: NodeID, row: MemberRow, sample: HealthSample)] = all.filter { $0.row.isUp != false }
        heldLists = some(running.filter { $0.id != own && $0.sample.setup.isListHeld == true }.map(\.row.name))
        if running.contains(where: { $0.sample.setup.hasWebPassword == true }) {
            withoutPassword = some(running.filter { $0.sample.setup.hasWebPassword == false }.map(\.row.name))
        }
        let versions: [String] = running.map(\.sample.setup.filesVersion)
        outdatedFiles = some(
            running.compactMap { member in
                let version: String = member.sample.setup.filesVersion
                let isOutdated: Bool = !version.isEmpty && (versions + [member.sample.version]).contains { Self.precedes(version, $0) }
                return isOutdated ? Files(member: member.row.name, version: version) : nil
            })
    }

    /// Whether version `one` is older than `other`. Only the first two numbers count, because a bug-fix release generates the same files.
    private static func precedes(_ one: String, _ other: String) -> Bool {
        func numbers(_ version: String) -> [Int] { version.split(separator: ".").prefix(2).compactMap { Int($0) } }
        return numbers(one).lexicographicallyPrecedes(numbers(other))
    }
}
