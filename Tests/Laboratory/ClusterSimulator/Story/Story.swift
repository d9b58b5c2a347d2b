import ClusterHealth
import NodeReplica
import RaftCore
public import ScenarioFiles

/// A small cluster whose events come from commands. All that its nodes do and publish is told as text.
///
///     var story = Story()
///     _ = try story.perform("cluster 3")
///     _ = try story.perform("run 5s")
///     _ = try story.perform("kill m1")
///     let news = try story.perform("run 5s")
///
/// `Tests/Laboratory/ClusterSimulatorTests/Stories/README.md` describes the commands.
public struct Story {
    var simulator: Simulator?
    /// The parts of each subject as they were shown last, by their paths.
    private var shown: [String: [String: String]] = [:]

    public init() {}

    /// Carries out a command.
    ///
    /// - Returns: the news since the last command. After the word `quietly`, only how many lines there are.
    public mutating func perform(_ text: String) throws(ScenarioWords.ParseError) -> [String] {
        let quietly = "quietly "
        guard !text.hasPrefix(quietly) else {
            let count = try perform(String(text.dropFirst(quietly.count))).count
            return count == 0 ? [] : ["(\(count) lines)"]
        }
        var words = ScenarioWords(text)
        var lines: [String] = []
        if words.verb == "cluster" {
            try begin(&words)
        } else if words.verb == "look" {
            lines = try look(&words)
        } else if words.verb == "sources" {
            lines = sources()
        } else if try !carryOut(&words) {
            throw ScenarioWords.ParseError("\(words.verb) is no command")
        }
        try words.end()
        return (simulator?.story?.take() ?? []) + lines
    }

    private mutating func begin(_ words: inout ScenarioWords) throws(ScenarioWords.ParseError) {
        guard let word = words.word(), let voters = Int(word), 1...7 ~= voters else { throw ScenarioWords.ParseError("how many voters?") }
        var limits = RaftConfiguration.Limits()
        if let entries = try words.number("snapshot-every") { limits.compactEntries = Int(entries) }
        if let entries = try words.number("tail") { limits.tailEntries = Int(entries) }
        let plan = RunPlan(
            voters: voters, spares: Int(try words.number("spares") ?? 0), provesNames: words.option("certificates") != nil, limits: limits)
        let (servers, racks) = (Int(try words.number("servers") ?? 0), Int(try words.number("racks") ?? 1))
        do {
            simulator = try Simulator(plan: plan, targets: TargetPlan(count: servers, racks: max(1, racks)))
        } catch {
            throw ScenarioWords.ParseError("\(error)")
        }
        simulator?.story = StoryNews()
        try act { (simulator) throws(Violation) in try simulator.beginStory() }
    }

    /// Lets something happen in the cluster.
    mutating func act(_ step: (inout Simulator) throws(Violation) -> Void) throws(ScenarioWords.ParseError) {
        guard var cluster = simulator.take() else { throw ScenarioWords.ParseError("there is no cluster yet") }
        defer { simulator = cluster }
        do {
            try step(&cluster)
        } catch {
            throw ScenarioWords.ParseError("\(error)")
        }
    }

    // MARK: Looking

    /// Shows each published part that has changed since the last look.
    private mutating func look(_ words: inout ScenarioWords) throws(ScenarioWords.ParseError) -> [String] {
        let named = words.words()
        guard let simulator else { throw ScenarioWords.ParseError("there is no cluster yet") }
        var lines: [PortraitLine] = []
        var views: [(view: ClusterHealthView, names: [String])] = []
        for machine in simulator.machines where machine.isRunning && (named.isEmpty || named.contains(machine.name)) {
            guard var state = machine.published else { continue }
            if let same = views.firstIndex(where: { $0.view == state.view }) {
                views[same].names.append(machine.name)
            } else {
                views.append((state.view, [machine.name]))
            }
            state.view = ClusterHealthView()
            let words = simulator.storyWords(machine.slot)
            lines += changes(of: machine.name, to: Portrait(of: state, at: machine.name, in: words).lines)
        }
        var text = PortraitLine.joined(lines, names: simulator.machines.map(\.name))
        for (view, names) in views {
            let words = simulator.storyWords(0)
            let portrait = Portrait(of: view, at: "view", in: words).lines + Story.maintenance(in: view, words) + Story.overview(of: view)
            let news = changes(of: "view", to: portrait)
            if news.isEmpty { continue }
            text.append("the view of \(names.joined(separator: " "))")
            text += PortraitLine.joined(news, names: simulator.machines.map(\.name))
        }
        return text
    }

    /// The sources and the targets in the newest view.
    private func sources() -> [String] {
        guard let targetSet = simulator?.targets.shown, let words = simulator?.storyWords(0) else { return [] }
        let sources = targetSet.sources.map { source in
            "  \(source.name) lists \(targetSet.count(of: source).listed) through \(words.name(of: source.reporter))"
                + (source.failure.map { ", stale: \($0)" } ?? "")
        }
        let targets = zip(targetSet.rows, targetSet.targets).map { row, target in
            "\(target.name) \(row.isUp.map { $0 ? "up" : "down" } ?? "unknown")"
                + (row.isMissing ? " (missed \(row.listing.missedPolls))" : "")
        }
        return sources + ["  revision \(targetSet.revision): " + targets.joined(separator: ", ")]
    }

    private mutating func changes(of subject: String, to lines: [PortraitLine]) -> [PortraitLine] {
        let former = shown[subject] ?? [:]
        let present = Dictionary(lines.map { ($0.path, $0.text) }) { $1 }
        shown[subject] = present
        let gone = former.keys.filter { present[$0] == nil }.sorted().map { PortraitLine(path: $0, text: "none") }
        return lines.filter { former[$0.path] != $0.text } + gone
    }

    /// When the maintenance of each member ends, as people are told.
    private static func maintenance(in view: ClusterHealthView, _ words: StoryWords) -> [PortraitLine] {
        view.rows.filter { $0.value.state == .maintenance }.compactMap { _, row in
            row.maintenance.flatMap { view.end(of: $0) }.map {
                PortraitLine(path: "\(row.name) is aside until", text: words.text(for: $0) ?? "")
            }
        }
    }

    /// The targets as people are told of them.
    private static func overview(of view: ClusterHealthView) -> [PortraitLine] {
        guard let time = view.clusterTime, !view.targetSet.isUnused else { return [] }
        let overview = TargetSetOverview(view.targetSet, at: time)
        let counts = TargetState.allCases.filter { overview.count($0) > 0 }.map { "\(overview.count($0)) \($0)" }
        let groups = [("explained by", overview.explanation), ("aside", overview.inMaintenance)].map { name, groups in
            PortraitLine(
                path: "servers \(name)", text: groups.map { "\($0.label.name)=\($0.label.value) \($0.counts)" }.joined(separator: ", "))
        }
        let worst = overview.positions(matching: TargetFilter()).prefix(5).map { view.targetSet.targets[$0].name }
        let lines = [
            PortraitLine(path: "servers", text: counts.joined(separator: ", ")),
            PortraitLine(path: "servers worst first", text: worst.joined(separator: " ")),
        ]
        return lines + groups.filter { !$0.text.isEmpty }
    }
}
