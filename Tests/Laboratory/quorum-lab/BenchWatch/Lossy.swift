import ClusterHarness
import Glibc

/// Among 1,000 servers, 10 lose 80 % of their packets, and one node cannot reach every second server. Each minute the leader is killed.
enum Lossy {
    /// A prober needs some failures to tell a lossy server from one that had a bad moment.
    private static let settling = Duration.seconds(120)
    private static let lossy = (0..<10).map { $0 * 97 + 5 }

    static func measure(on stage: Stage) async throws -> [Comparison] {
        var (wrong, changes, lateChanges) = (Series(), Series(), Series())
        try await stage.withCluster(watching: 1_000) { watching in
            let sick = Set(lossy.map(Server.name))
            try Network.impose(.lossy, on: lossy.map(Server.address))
            try Network.deafen("c")
            let began = ContinuousClock.now
            var kills = 0
            var healthy: Set<String> = []
            var (settled, last): ([String: Int]?, [String: Int]) = (nil, [:])
            while began.duration(to: .now) < .seconds(60 * stage.options.minutes) {
                if let picture = await watching.picture(of: TargetPicture.everything) {
                    healthy.formUnion(picture.down.subtracting(sick))
                    last = picture.transitions
                    if began.duration(to: .now) > settling { settled = settled ?? last }
                }
                if began.duration(to: .now) > .seconds(60 * kills + 30) {
                    kills += 1
                    let leader = try await watching.leader()
                    leader.kill()
                    await pause(for: .seconds(3))
                    try leader.start()
                }
                await pause(for: .milliseconds(200))
            }
            if !healthy.isEmpty { report("  healthy targets shown down: \(healthy.sorted().prefix(20))") }
            wrong.record(Double(healthy.count))
            // The first one is from unknown to up.
            for name in sick {
                changes.record(last[name].map { Double($0 - 1) })
                lateChanges.record(last[name].flatMap { last in settled?[name].map { Double(last - $0) } })
            }
        }
        let count = { (value: Double) in decimal(value, places: 0) }
        // Up to two in every three minutes, because a restarted prober has forgotten which targets are unsteady.
        let knownChanges = 2 * ((Duration.seconds(60 * stage.options.minutes) - settling) / .seconds(180)).rounded(.up)
        return [
            Comparison(
                what: "lossy targets, a half cut off prober, dying leaders: healthy shown down", series: wrong, target: .init(worst: 0),
                format: count),
            Comparison(
                what: "  changes of state of each lossy target", series: changes,
                baselines: [.init(name: "memberlist", median: nil, more: "never settles")], format: count),
            Comparison(
                what: "  those after the first two minutes", series: lateChanges, target: .init(worst: 0),
                ownBaseline: .init(worst: knownChanges),
                baselines: [.init(name: "Rapid", median: 0, more: "after 60 s")], format: count),
        ]
    }
}
