extension Timeline {
    /// The seconds between two samples that promtool can tell apart. Targets are scraped one after the other within an interval, as a real
    /// Prometheus spreads them.
    static let grid = 5

    /// What one scrape did to a series.
    enum Mark: Equatable {
        case value(Int)
        /// The target no longer has it, or the scrape failed: Prometheus ends the series.
        case gone
    }

    /// Each series' marks by their places on the grid, in the order of the names.
    func series(every interval: Int) throws -> [(name: String, marks: [(at: Int, mark: Mark)])] {
        var worlds = worlds
        var waiting = steps.sorted { $0.seconds < $1.seconds }[...]
        var all: [String: [(at: Int, mark: Mark)]] = [:]
        var present: [[Int]: Set<String>] = [:]
        for place in 0...(minutes * 60 / Timeline.grid) {
            let seconds = place * Timeline.grid
            while let step = waiting.first, step.seconds <= seconds {
                // What was committed up to the step, then the step, which is committed at once.
                for at in worlds.indices { worlds[at].advance(to: step.seconds) }
                step.change(&worlds[step.world])
                worlds[step.world].advance(to: step.seconds)
                waiting = waiting.dropFirst()
            }
            for at in worlds.indices {
                worlds[at].advance(to: seconds)
                for node in worlds[at].nodes.indices {
                    let offset = (node * interval / max(worlds[at].nodes.count, 1)) / Timeline.grid * Timeline.grid
                    guard worlds[at].storesSamples, seconds >= offset, (seconds - offset) % interval == 0 else { continue }
                    let scrape = try worlds[at].scrape(node, number: seconds / interval) ?? [:]
                    let delay: Int = worlds[at].decisionDelay / Timeline.grid
                    func store(_ mark: Mark, in name: String) {
                        all[name, default: []].append((delay > 0 && name.hasPrefix("quorum_alert_due") ? place + delay : place, mark))
                    }
                    for name in present[[at, node], default: []] where scrape[name] == nil && worlds[at].marksStaleness {
                        store(.gone, in: name)
                    }
                    for (name, value) in scrape { store(.value(value), in: name) }
                    present[[at, node]] = Set(scrape.keys)
                }
            }
        }
        // A state in which a member never is says nothing.
        let told = all.filter { name, marks in !name.hasPrefix("quorum_member_state{") || marks.contains { $0.mark == .value(1) } }
        return told.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }

    /// promtool's notation: values, gaps, and the marker that Prometheus writes when a series ends.
    static func notation(_ marks: [(at: Int, mark: Mark)]) -> String {
        var words: [String] = []
        var next = 0
        for (at, mark) in marks {
            if at > next { words.append(at - next == 1 ? "_" : "_x\(at - next)") }
            switch mark {
            case .value(let value): words.append("\(value)")
            case .gone: words.append("stale")
            }
            next = at + 1
        }
        return words.joined(separator: " ")
    }
}
