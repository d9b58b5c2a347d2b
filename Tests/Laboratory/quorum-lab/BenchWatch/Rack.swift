import ClusterHarness

/// Ten of 1,000 servers die together, again and again.
enum Rack {
    private static let runs = 6

    static func measure(on stage: Stage) async throws -> [Comparison] {
        var (events, seconds) = (Series(), Series())
        try await stage.withCluster(watching: 1_000) { watching in
            for run in 0..<runs {
                await pause(for: .seconds(Double.random(in: 0..<5)))
                let node = try await watching.leader()
                let before = watching.deaths(toldBy: node).count
                let victims = (0..<10).map { run * 40 + $0 }
                let began = ContinuousClock.now
                try Network.impose(run % 2 == 0 ? .refused : .silent, on: victims.map(Server.address))
                let shown = await watching.shown(down: Set(victims.map(Server.name)))
                seconds.record(shown.map { began.duration(to: $0) })
                // One that was forgotten or added would follow.
                await pause(for: .seconds(5))
                let lines = watching.deaths(toldBy: node).dropFirst(before)
                events.record(shown == nil || lines.isEmpty ? nil : Double(lines.count))
                for line in lines where lines.count > 1 { report("  \(line)") }
                try Network.heal()
                try await watching.ready()
            }
        }
        return [
            Comparison(
                what: "10 of 1,000 die together: rounds to exactly those 10", series: events, target: .init(worst: 1),
                baselines: [.init(name: "Rapid", median: 1, more: "after 22 s")], format: { decimal($0, places: 0) }),
            Comparison(what: "  until they are shown down", series: seconds, baselines: [.init(name: "Rapid", median: 22)]),
        ]
    }
}
