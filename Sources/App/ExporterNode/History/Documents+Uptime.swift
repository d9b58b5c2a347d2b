import ClusterHealth
import RaftCore
import StatusDocuments

extension Documents {
    /// Nil while the view has no history.
    func uptime(_ view: ClusterHealthView, _ question: TargetsQuestion, window: UptimeWindow) -> UptimeDocument? {
        guard let history = view.uptime, let time = view.clusterTime else { return nil }
        let roster = view.roster
        let positions = RosterOverview(roster, at: time).positions(matching: question.filter)
        var all = UptimeTotals()
        var sums: [String: Sum] = [:]
        for position in positions {
            let totals = history.targets.totals(of: UInt64(roster.rows[position].id.rawValue), last: window.milliseconds)
            let name = question.group.map(roster.targets[position].value(ofLabel:)) ?? roster.targets[position].name
            all += totals
            sums[name, default: Sum(name: name)].add(totals)
        }
        var document = UptimeDocument(window: window.rawValue, total: positions.count, uptime: UptimeTotalsDocument(all))
        let worst = sums.values.sorted().prefix(question.limit).map { $0.row(isGroup: question.group != nil) }
        if question.group == nil { document.targets = worst } else { (document.group, document.groups) = (question.group, worst) }
        let nodes = view.rows.map { Sum(name: $1.name, totals: history.nodes.totals(of: $0.rawValue, last: window.milliseconds)) }
        document.nodes = nodes.sorted().map { $0.row(isGroup: false) }
        return document
    }

    func history(of id: UInt64, in ledger: UptimeLedger?, wall: WallTime?) -> HistoryDocument? {
        guard let ledger, let wall else { return nil }
        let windows = UptimeWindow.allCases.map {
            HistoryDocument.Window(window: $0.rawValue, uptime: UptimeTotalsDocument(ledger.totals(of: id, last: $0.milliseconds)))
        }
        let days = ledger.days(of: id, wall: wall).map { HistoryDocument.Day(start: timestamp($0), uptime: UptimeTotalsDocument($1)) }
        let outages = ledger.outages(of: id).map {
            HistoryDocument.Outage(
                start: timestamp($0.start), end: $0.end.map(timestamp), downSeconds: seconds($0.downMilliseconds), reason: $0.reason)
        }
        return HistoryDocument(windows: windows, days: days, outages: outages)
    }
}

/// Sorts worst first. One without a ratio comes before those that were always up.
private struct Sum: Comparable {
    let name: String
    var totals = UptimeTotals()
    var count = 0

    mutating func add(_ more: UptimeTotals) {
        totals += more
        count += 1
    }

    func row(isGroup: Bool) -> UptimeDocument.Row {
        UptimeDocument.Row(name: name, targets: isGroup ? count : nil, uptime: UptimeTotalsDocument(totals))
    }

    private var rank: Double { totals.ratio ?? 1.0.nextDown }

    static func < (lhs: Sum, rhs: Sum) -> Bool { (lhs.rank, lhs.name) < (rhs.rank, rhs.name) }
}

extension UptimeTotalsDocument {
    fileprivate init(_ totals: UptimeTotals) {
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
