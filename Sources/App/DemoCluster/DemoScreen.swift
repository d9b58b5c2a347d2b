import OperatorCommands
import StatusDocuments

/// Renders a `DemoPicture` as lines of text: the headline, the three members, and a suggestion of what to try.
struct DemoScreen {
    let colour: TextColour
    /// Whether Enter restarts the processes that have exited.
    let takesEnter: Bool
    /// The demo's targets, or nil if the nodes probe none.
    var servers: DemoServers?
    /// Whether the demo receives notifications about the targets.
    var hasNotifications = false

    /// Renders the picture for a terminal.
    ///
    /// - Parameter nowMilliseconds: the wall time since 1970, used to show how long each state has lasted.
    func lines(_ picture: DemoPicture, nowMilliseconds: Int64) -> [String] {
        let table = TextColumns.lines(picture.nodes.map { cells($0, picture, nowMilliseconds).map(\.printable) })
        let rows = zip(table, picture.nodes).map { line, node in
            "  " + colour.text(line, level: level(of: picture.state(of: node.member.name)?.state))
        }
        let links: [String] = [leaderLine(picture)] + scrapeLine(picture)
        return [headline(picture)] + findings(picture) + [""] + rows + [""] + serversLine(picture) + links + hints(picture)
    }

    /// Renders the picture on one line, for output that is not a terminal.
    func plainLine(_ picture: DemoPicture) -> String {
        let members = picture.nodes.map { node in
            "\(node.member.name) \(picture.state(of: node.member.name)?.state ?? "unknown") (\(processText(node.process)))"
        }
        let watched = picture.servers.map { $0.line + ". " } ?? ""
        return (members.joined(separator: ", ") + ". " + watched + leaderLine(picture)).printable
    }

    private func headline(_ picture: DemoPicture) -> String {
        guard let headline = picture.headline else { return "Starting three nodes…" }
        return colour.bold(colour.text(headline.line.printable, level: headline.level))
    }

    private func findings(_ picture: DemoPicture) -> [String] {
        (picture.headline?.others ?? []).map { colour.text($0.title.printable, level: $0.level) }
    }

    private func leaderLine(_ picture: DemoPicture) -> String {
        guard let leader = picture.nodes.first(where: { $0.member.name == picture.leader }) else { return "No node leads." }
        return "Open the leader's page: \(leader.member.url)"
    }

    private func scrapeLine(_ picture: DemoPicture) -> [String] {
        picture.nodes.filter { $0.member.name == picture.leader }.map { "Scrape its metrics:     \($0.member.url)metrics" }
    }

    private func serversLine(_ picture: DemoPicture) -> [String] {
        guard let servers else { return [] }
        guard let seen = picture.servers else { return ["\(servers.listed.count) targets: not known at the moment"] }
        return [colour.text(seen.line.printable, level: seen.level)]
    }

    // MARK: Members

    private func cells(_ node: DemoPicture.Node, _ picture: DemoPicture, _ nowMilliseconds: Int64) -> [String] {
        let role = picture.leader == node.member.name ? "leads" : node.status == nil ? "no response" : "follows"
        let state = picture.state(of: node.member.name).map { stateText($0, nowMilliseconds) } ?? "unknown"
        return [node.member.name, state, role, processText(node.process), node.member.url]
    }

    private func processText(_ state: ProcessTable.State) -> String {
        switch state {
        case .running(let pid): "pid \(pid)"
        case .frozen(let pid): "frozen, pid \(pid)"
        case .stopping(let pid): "stopping, pid \(pid)"
        case .ended(let end): end.description
        }
    }

    private func stateText(_ member: MemberStateDocument, _ nowMilliseconds: Int64) -> String {
        guard let since = member.since else { return member.state }
        return "\(member.state) for \(Words.span(seconds: Double(nowMilliseconds - since.milliseconds) / 1_000))"
    }

    private func level(of state: String?) -> String {
        switch state {
        case "up": "ok"
        case "down": "critical"
        case "suspect", "degraded": "warning"
        default: "unknown"
        }
    }

    // MARK: Hints

    private func hints(_ picture: DemoPicture) -> [String] {
        let ended = picture.nodes.filter { if case .ended = $0.process { true } else { false } }.map(\.member.name)
        let running = picture.nodes.compactMap { node in
            if case .running(let pid) = node.process { (name: node.member.name, pid: pid) } else { nil }
        }
        let hint: [String]
        if ended.isEmpty {
            guard let leader = running.first(where: { $0.name == picture.leader }), picture.isWell else { return serversHints }
            hint = ["In another terminal, kill the leader and see who takes over:  kill -9 \(leader.pid)"]
        } else {
            let enter = takesEnter ? "Press Enter to start \(Words.list(ended)) again." : ""
            let follower = running.first { $0.name != picture.leader }
            let next = ended.count == 1 ? follower.map { "Or kill a second one, which is one too many:  kill -9 \($0.pid)" } : nil
            hint = [enter, next ?? ""].filter { !$0.isEmpty }
        }
        return hint + serversHints + ["Ctrl-C stops the demo."]
    }

    private var serversHints: [String] {
        guard let servers, takesEnter else { return [] }
        let effect: String = servers.isBroken(rack: "r7") ? "restore" : "break"
        let racks = servers.hasRacks ? "Press 7 to \(effect) rack r7, or another digit for another rack. " : ""
        let breaking = racks + "Press s to break a single target."
        guard !servers.broken.isEmpty else { return [breaking] }
        let notification = hasNotifications ? " The notification about them takes up to a minute." : ""
        return [breaking, "Press Enter to restore all targets.\(notification)"]
    }
}

/// A block of lines at the end of the terminal that is drawn in place again and again.
struct TerminalBlock {
    private var height = 0

    /// Returns the output that erases the previous block, prints the events, and draws the new block below them. Long lines are cut off,
    /// because wrapped lines would make the block taller than `height`.
    mutating func frame(events: [String], block: [String]) -> String {
        let up = height > 0 ? "\u{1B}[\(height)A" : ""
        height = block.count
        let text = (events + block).map { $0 + "\n" }.joined()
        return "\r" + up + "\u{1B}[J\u{1B}[?7l" + text + "\u{1B}[?7h"
    }

    /// The user pressed Enter: the cursor is a line lower.
    mutating func noteEnteredLine() { height += height > 0 ? 1 : 0 }
}
