package import ClusterHealth
import RaftCore
package import StatusDocuments

extension Documents {
    /// Builds the uptime report for the selected targets. Returns nil while the view has no history.
    package func uptime(
        _ view: ClusterHealthView, _ question: TargetsQuestion, period: UptimePeriod, order: UptimeOrder = UptimeOrder(),
        listsOutages: Bool = false
    ) -> UptimeDocument? {
        guard let history = view.uptime, view.clusterTime != nil, let wall = view.wallTime else { return nil }
        let reading: ViewReading = reader.reading(of: view)
        let ages: Range<Int64> = period.ages(at: wall)
        let positions: [Int] = self.positions(selectedBy: question, in: reading)
        let latency: ((TargetID) -> Duration?)? = explainer?.latencies()
        var all = UptimeTotals()
        var covered: Int64 = 0
        var groups: [String: Sum] = [:]
        var targets: [Sum] = []
        var outages: LongestOutages = LongestOutages(ages: ages, wall: wall)
        for position in positions {
            let status: TargetStatus = reading[position]
            let id: TargetID = status.id
            let totals = history.targets.totals(of: UInt64(id.rawValue), ages: ages)
            all += totals
            if listsOutages, totals.down > 0 { outages.add(status.outages, of: position, totals: totals) }
            covered = max(covered, totals.length)
            if let label = question.group {
                let value: String = status.published.label(label) ?? ""
                groups[value, default: Sum(name: value)].add(totals)
            } else {
                targets.append(
                    Sum(name: status.name, totals: totals, title: status.distinctTitle, latency: latency?(id), position: position))
            }
        }
        var document = UptimeDocument(window: "", total: positions.count, uptime: UptimeTotalsDocument(all))
        let worst = (targets + groups.values).sorted { order.isReversed ? $1.precedes($0, by: order.key) : $0.precedes($1, by: order.key) }
            .prefix(question.limit).map { sum in
                var row: UptimeDocument.Row = sum.row(isGroup: question.group != nil)
                if question.wantsLastDay { row.lastDay = sum.position.flatMap { LastDayDocument(reading[$0], view) } }
                return row
            }
        if question.group == nil {
            document.targets = worst
        } else {
            document.group = question.group
            document.groups = worst
        }
        if listsOutages {
            document.longestOutages = outages.rows { reading[$0].title }
            document.targetsWithLostOutages = outages.incompleteTargets
        }
        let nodes = view.rows.map { Sum(name: $1.name, totals: history.nodes.totals(of: $0.rawValue, ages: ages)) }
        period.describe(in: &document, covered: positions.isEmpty ? nodes.map(\.totals.length).max() : covered, at: wall)
        document.nodes = nodes.sorted().map { $0.row(isGroup: false) }
        return document
    }

    func history(of id: UInt64, in ledger: UptimeLedger?, wall: WallTime?) -> HistoryDocument? {
        guard let ledger, let wall else { return nil }
        let windows = UptimeWindow.allCases.map {
            HistoryDocument.Window(window: $0.rawValue, uptime: UptimeTotalsDocument(ledger.totals(of: id, last: $0.milliseconds)))
        }
        let days = ledger.days(of: id, wall: wall).map { HistoryDocument.Day(start: timestamp($0), uptime: UptimeTotalsDocument($1)) }
        let outages = ledger.outages(of: id).map { HistoryDocument.Outage($0) }
        return HistoryDocument(windows: windows, days: days, outages: outages)
    }
}

/// How the rows of `/api/v1/uptime` are sorted.
package struct UptimeOrder {
    let key: Key
    let isReversed: Bool

    /// The sort key. Names sort in ascending order, and uptime and latency sort worst first.
    package enum Key: String, CaseIterable { case uptime, name, latency }

    package init(key: Key = .uptime, isReversed: Bool = false) {
        self.key = key
        self.isReversed = isReversed
    }
}

/// The uptime totals of a target, group or node. The lowest uptime sorts first. An entry without data sorts just before those with 100%.
private struct Sum: Comparable {
    let name: String
    var totals = UptimeTotals()
    var count = 0
    var title: String?
    var latency: Duration?
    /// The target's position in the target set; nil for a group or a node.
    var position: Int?

    mutating func add(_ more: UptimeTotals) {
        totals += more
        count += 1
    }

    func row(isGroup: Bool) -> UptimeDocument.Row {
        var row: UptimeDocument.Row = UptimeDocument.Row(name: name, targets: isGroup ? count : nil, uptime: UptimeTotalsDocument(totals))
        row.title = title
        row.latencySeconds = latency.map { $0 / .seconds(1) }
        return row
    }

    func precedes(_ other: Sum, by key: UptimeOrder.Key) -> Bool {
        switch key {
        case .uptime: self < other
        case .name: (title ?? name, name) < (other.title ?? other.name, other.name)
        case .latency: (other.latency ?? .zero, name) < (latency ?? .zero, other.name)
        }
    }

    private var rank: Double { totals.ratio ?? 1.0.nextDown }

    static func < (lhs: Sum, rhs: Sum) -> Bool { (lhs.rank, lhs.name) < (rhs.rank, rhs.name) }
}

extension UptimeTotalsDocument {
    init(_ totals: UptimeTotals) {
        self.init()
        ratio = totals.ratio
        upSeconds = seconds(totals.up)
        downSeconds = seconds(totals.down)
        maintenanceSeconds = seconds(totals.maintenance)
        noDataSeconds = seconds(totals.noData)
        outages = Int(totals.outages)
    }
}

private func seconds(_ milliseconds: Int64) -> Double { Double(max(0, milliseconds)) / 1_000 }
