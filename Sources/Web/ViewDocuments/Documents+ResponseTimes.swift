package import ClusterHealth
package import ResponseHistory
package import StatusDocuments

extension Documents {
    /// Builds the chart of one target.
    ///
    /// - Parameter responses: about that target alone. Its ranges are the steps, and then the whole window.
    package func chart(ofTargetAt position: Int, _ view: ClusterHealthView, window: UptimeWindow, _ responses: CollectedResponses)
        -> ResponseChartDocument
    {
        let status: TargetStatus = reader.reading(of: view)[position]
        let steps: ArraySlice<Hours> = responses.ranges.dropLast()
        var chart: ResponseChartDocument = ResponseChartDocument(
            name: status.name, window: window.rawValue, stepSeconds: (steps.first?.range.count ?? 0) * 3_600)
        let now: Int64 = view.wallTime?.milliseconds ?? 0
        chart.steps = steps.map { hours in
            let ages: Range<Int64> = max(0, now - hours.end.milliseconds)..<max(0, now - hours.start.milliseconds)
            let totals: UptimeTotalsDocument = UptimeTotalsDocument(
                view.uptime?.targets.totals(of: UInt64(status.id.rawValue), ages: ages) ?? UptimeTotals())
            return ResponseChartDocument.Step(
                start: timestamp(hours.start), downSeconds: totals.downSeconds, maintenanceSeconds: totals.maintenanceSeconds)
        }
        chart.probers = responses.proberNames.map { name in
            ResponseChartDocument.Prober(
                name: name, total: responses.figures(of: name, target: 0, range: steps.count),
                steps: steps.indices.map { responses.figures(of: name, target: 0, range: $0) })
        }
        chart.median = responses.median(ofTarget: 0, range: steps.count)
        chart.missingProbers = responses.missing
        chart.isExample = responses.isExample ? true : nil
        return chart
    }

    /// The position of the target in each row of a report.
    package func positions(of rows: [UptimeDocument.Row], in view: ClusterHealthView) -> [Int] {
        let reading: ViewReading = reader.reading(of: view)
        let numbers: [String: Int] = Dictionary(rows.indices.lazy.map { (rows[$0].name, $0) }) { first, _ in first }
        var positions: [Int] = [Int](repeating: 0, count: rows.count)
        for position in 0..<reading.count { if let number = numbers[reading[position].name] { positions[number] = position } }
        return positions
    }
}

extension UptimePeriod {
    /// The part of the period for which the probers have response times.
    package func hours(at wall: WallTime) -> Hours {
        switch self {
        case .last(let window): return Hours(last: window, at: wall)
        case .days(let days):
            let first: Int64 = days.start.milliseconds / ReportDays.dayMilliseconds
            let last: Int64 = days.lastDay(now: Timestamp(milliseconds: wall.milliseconds)).milliseconds / ReportDays.dayMilliseconds
            return Hours(days: first..<max(first, last + 1), at: wall)
        }
    }
}

extension UptimeDocument {
    /// - Parameter responses: about the targets of the rows, for one range.
    package mutating func add(_ responses: CollectedResponses, at wall: WallTime) {
        let hours: Hours = responses.ranges[0]
        let uptimeStart: Int64 = coveredSeconds.map { min(hours.end, wall).milliseconds - Int64($0 * 1_000) } ?? 0
        let first: Int64 = (responses.firstDay ?? wall.milliseconds / ReportDays.dayMilliseconds) * ReportDays.dayMilliseconds
        if first > max(hours.start.milliseconds, uptimeStart), !responses.proberNames.isEmpty {
            responseTimesFrom = Timestamp(milliseconds: first).date
        }
        for number in targets.indices { targets[number].responseTimes = responses.median(ofTarget: number, range: 0) }
        missingProbers = responses.missing.isEmpty ? nil : responses.missing
        isExample = responses.isExample ? true : nil
    }
}

extension TargetDetailDocument {
    /// - Parameter responses: about this target, for one range.
    package mutating func add(_ responses: CollectedResponses) {
        for number in probers.indices { probers[number].responseTimes = responses.figures(of: probers[number].name, target: 0, range: 0) }
        missingProbers = responses.missing.isEmpty ? nil : responses.missing
        isExample = responses.isExample ? true : nil
    }
}
