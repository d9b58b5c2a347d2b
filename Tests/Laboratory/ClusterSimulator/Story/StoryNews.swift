import ClusterHealth
import NodeReplica
import RaftCore

/// The doings and words of the nodes since the last command of the story.
struct StoryNews {
    /// Of disks that were replaced.
    var formerStores: [(id: NodeID, name: String)] = []
    private var news: [(time: String, machine: String, text: String)] = []

    mutating func note(_ effect: NodeEffect, by machine: String, at now: Int64, _ words: StoryWords) {
        news.append((StoryWords.seconds(.nanoseconds(now)), machine, words.named(StoryNews.text(for: effect, words))))
    }

    /// Whether an effect is more than the daily work.
    static func isWorthTelling(_ effect: NodeEffect) -> Bool {
        switch effect {
        case .write, .setDeadline, .greetWith, .probe, .accept, .trust, .close, .send, .publish, .run: false
        default: true
        }
    }

    /// The news, each once with all machines that have it at the same time.
    mutating func take() -> [String] {
        defer { news = [] }
        var lines: [(time: String, machines: [String], text: String)] = []
        for (time, machine, text) in news {
            if let place = lines.firstIndex(where: { $0.time == time && $0.text == text && !$0.machines.contains(machine) }) {
                lines[place].machines.append(machine)
            } else {
                lines.append((time, [machine], text))
            }
        }
        return lines.map { "\($0.time) \($0.machines.sorted().joined(separator: " ")): \($0.text)" }
    }

    private static func text(for effect: NodeEffect, _ words: StoryWords) -> String {
        switch effect {
        case .tell(let urgency, let line): "\(urgency): \(line)"
        case .log(.membershipChanged(let membership)): "members: " + membership.members.map(words.text(of:)).joined(separator: "; ")
        case .log(let fact): "\(fact)"
        case .transition(let transition): words.text(of: transition)
        case .unwatched(let gap): words.text(of: gap)
        case .targetSetEvent(let event): words.text(of: event)
        case .divergenceSuspected(let reason): "suspects that views differ: \(reason)"
        case .keepReplacedHistory: "saves the history that its leader replaces"
        case .connect(let endpoints): "holds connections with \(endpoints.map { $0.name ?? $0.address }.joined(separator: " "))"
        case .refuse(_, let refusal): "refuses a connection: \(refusal.text)"
        case .respondToCommand(_, .refused(let words, _)): "answers: refused(\(words.debugDescription))"
        case .respondToCommand(_, .unavailable(let words, _)): "answers: unavailable(\(words.debugDescription))"
        case .respondToCommand(_, let outcome): "answers: \(outcome)"
        case .respondToLeadershipCheck(_, .confirmed(let state)): "serves the view of entry \(state.appliedIndex)"
        case .respondToLeadershipCheck(_, .failed(let reason)): "serves no view: \(reason)"
        case .respondToLookup(_, let outcome): "finds \(outcome)"
        case .watch(let order): "probes \(order.targetSet.rows.count) servers as prober \(order.turn) of \(order.proberCount)"
        case .requestProbes(let requests):
            "is asked for probes of \(requests.awaited.count + requests.rechecks.count) servers"
        case .stopAnnounced: "has told the others that it stops"
        case .encodeSnapshot: "takes a snapshot"
        case .end(let failure): "ends: \(failure)"
        default: "\(effect)"
        }
    }
}
