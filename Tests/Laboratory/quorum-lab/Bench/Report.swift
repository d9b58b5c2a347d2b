/// Everything that was measured, as one table.
struct Report {
    let parts: Set<BenchOptions.Part>
    let disturbances: Disturbances
    let idle: Idle
    let scrapes: Scrapes
    let commits: Histogram
    let syncs: Histogram
    let alarms: FalseAlarms.Count

    var text: String {
        var table = Table(Comparison.heads)
        for line in measurements.flatMap(\.lines) { table.add(line) }
        for line in histogramLines { table.add(line) }
        if parts.contains(where: \.isDisturbance) { table.add(alarmLine) }
        return ([table.text, ""] + notes).joined(separator: "\n")
    }

    /// Why this run is no good one; empty when it is.
    var failures: [String] {
        let missed = measurements.filter { $0.series.missed > 0 }.map { "\($0.what): \($0.series.missed) missed their deadline" }
        return missed + (alarms.down > 0 ? ["a healthy member was shown down \(alarms.down) times"] : [])
    }

    private var measurements: [Comparison] {
        var all: [Comparison] = []
        if parts.contains(.failover) { all += killed }
        if parts.contains(.freeze) { all += frozen }
        if parts.contains(.stop) { all += stopped }
        if parts.contains(.member) { all.append(member) }
        if parts.contains(where: \.isDisturbance) {
            all.append(Comparison(what: "disturbance over to all up and level", series: disturbances.recovery))
        }
        if parts.contains(.memory) { all += needs }
        if parts.contains(.scrape) { all += answers }
        return all
    }

    private var killed: [Comparison] {
        [
            Comparison(
                what: "leader killed: next one's first commit", series: disturbances.killed.commit,
                target: .init(median: 0.15, worst: 0.5)),
            Comparison(
                what: "leader killed: next one's first view", series: disturbances.killed.view,
                target: .init(median: 0.15, worst: 0.5)),
            Comparison(
                what: "leader killed: itself shown down", series: disturbances.killedLeaderDown, target: .init(median: 1.2, worst: 2)),
        ]
    }

    private var frozen: [Comparison] {
        [
            Comparison(
                what: "leader frozen: next one's first commit", series: disturbances.frozen.commit,
                target: .init(median: 1.2, p95: 2.2)),
            Comparison(
                what: "leader frozen: next one's first view", series: disturbances.frozen.view,
                target: .init(median: 1.2, p95: 2.2)),
        ]
    }

    private var stopped: [Comparison] {
        [
            Comparison(
                what: "leader stopped: next one's first commit", series: disturbances.stopped.commit, target: .init(median: 0.05)),
            Comparison(what: "leader stopped: next one's first view", series: disturbances.stopped.view, target: .init(median: 0.05)),
            Comparison(what: "leader stopped: longest time without view", series: disturbances.gap),
            Comparison(
                what: "leader stopped: polls without any view", series: disturbances.blindPolls, target: .init(worst: 0),
                format: { decimal($0, places: 0) }),
            Comparison(what: "leader stopped: its process gone", series: disturbances.exit),
        ]
    }

    private var member: Comparison {
        Comparison(
            what: "follower killed: shown down", series: disturbances.killedFollowerDown, target: .init(median: 1.2, worst: 2))
    }

    private var needs: [Comparison] {
        [
            Comparison(
                what: "memory of an idle node", series: idle.residentMebibytes, target: .init(worst: 40),
                format: { decimal($0, places: 1) + " MiB" }),
            Comparison(what: "open files of an idle node", series: idle.openFiles, format: { decimal($0, places: 0) }),
            Comparison(what: "CPU time of an idle node", series: idle.cpuLoad, format: { decimal($0 * 100, places: 2) + " %" }),
        ]
    }

    private var answers: [Comparison] {
        [
            Comparison(what: "scrape of the leader, 3 members, \(scrapes.plainBytes) bytes", series: scrapes.plain),
            Comparison(what: "the same in gzip, \(scrapes.gzipBytes) bytes", series: scrapes.gzip),
        ]
    }
}

extension Report {
    /// Histograms know bounds only: a quantile lies somewhere between them.
    private var histogramLines: [[String]] {
        guard parts.contains(.commit) else { return [] }
        return [
            line("one commit, one in flight", commits, target: "median 0.80 ms"),
            line("one write made durable", syncs, target: "-"),
        ]
    }

    private func line(_ what: String, _ histogram: Histogram, target: String) -> [String] {
        let mean = histogram.mean.map { "mean \(time($0))" } ?? "-"
        return [what, "\(histogram.count)", "", bounds(histogram, 0.5), "p99 " + bounds(histogram, 0.99), mean, target]
    }

    private func bounds(_ histogram: Histogram, _ quantile: Double) -> String {
        guard let bounds = histogram.bounds(of: quantile) else { return "-" }
        return bounds.upperBound.isFinite ? "\(time(bounds.lowerBound)) to \(time(bounds.upperBound))" : "over \(time(bounds.lowerBound))"
    }

    private var alarmLine: [String] {
        [
            "healthy member shown down / suspect", "\(alarms.views) views", "", "", "", "\(alarms.down) / \(alarms.suspect)", "0 down",
            alarms.down == 0 ? "reached" : "NOT reached",
        ]
    }

    private var notes: [String] {
        var notes = [
            "Three nodes on loopback, heartbeat 100 ms, election timeout 1 s. Takeovers are polled every 5 ms, downs every 20 ms,",
            "a stopping leader's cluster every 100 ms; each figure is the time at which the response arrived.",
        ]
        if parts.contains(.freeze) {
            notes.append("A frozen leader (SIGSTOP) stands for one that loses power: it sends nothing and closes no connection.")
        }
        if parts.contains(.commit) {
            notes.append(
                "Commits and writes come from histograms with doubling buckets: a quantile is given as the bounds it lies between.")
        }
        if parts.contains(.scrape), let plain = scrapes.plain.quantile(0.99), let gzip = scrapes.gzip.quantile(0.99) {
            notes.append("p99 of the scrapes: \(time(plain)), in gzip \(time(gzip)).")
        }
        return notes + alarms.examples.map { "false alarm: \($0)" }
    }
}
