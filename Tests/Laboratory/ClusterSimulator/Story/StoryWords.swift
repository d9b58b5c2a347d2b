import ClusterHealth
import NodeReplica
import RaftCore
import WireFormat

/// The words of a story: names in place of identifiers, and times as seconds since its beginning.
struct StoryWords {
    /// The incarnations of all machines so far.
    var names: [(id: NodeID, name: String)]
    var clusterID: ClusterID
    /// By the clock of the machine that is spoken of.
    var local: MonotonicInstant
    /// The wall clock at the beginning. The cluster's time begins with it.
    static let origin: Int64 = 1_700_000_000_000

    func name(of id: NodeID) -> String { names.last { $0.id == id }?.name ?? "?" }

    /// A text with names in place of identifiers, and without the names of modules.
    func named(_ text: String) -> String {
        var text = text.replacing("\(clusterID)", with: "simulated")
        for (id, name) in names { text = text.replacing("\(id)", with: name) }
        for noise in ["RaftCore.", "ClusterHealth.", "NodeReplica.", "WireFormat."] { text = text.replacing(noise, with: "") }
        return text.replacing(/Optional\(([^()]*)\)/) { $0.output.1 }
    }

    /// The text for a value that is told as a whole. It is empty for zero and the like, and nil for a value that is told by its parts.
    func text(for value: Any) -> String? {
        switch value {
        case let id as NodeID: name(of: id)
        case let instant as MonotonicInstant: instant == .never ? "" : StoryWords.seconds(local - instant) + " ago"
        case let duration as Duration: duration == .zero ? "" : StoryWords.milliseconds(duration)
        case let time as ClusterTime: clock(Int64(time.milliseconds))
        case let time as WallTime: clock(time.milliseconds)
        case let member as Membership.Member: text(of: member)
        case let transition as ClusterHealthView.Transition: text(of: transition)
        case let gap as Unwatched: text(of: gap)
        case let event as TargetSetEvent: text(of: event)
        case let target as Target: text(of: target)
        case let row as TargetRow: text(of: row)
        case let exception as TargetException:
            "\(exception.target) \(exception.stage) (\(exception.problem.label)) for \(Double(exception.silenceTenths) / 10) s"
        case let text as String: text
        case let flag as Bool: flag ? "yes" : ""
        case let index as LogIndex: number(index.rawValue)
        case let term as Term: number(term.rawValue)
        case let target as TargetID: number(UInt64(target.rawValue))
        case let number as any BinaryInteger: self.number(UInt64(clamping: number))
        default: nil
        }
    }

    private func number(_ number: UInt64) -> String { number == 0 ? "" : "\(number)" }

    private func clock(_ milliseconds: Int64) -> String {
        // Rows that were never entered have the time zero.
        milliseconds == 0 ? "" : StoryWords.seconds(.milliseconds(milliseconds - StoryWords.origin))
    }

    func text(of member: Membership.Member) -> String {
        let aside = member.maintenance.map { ", aside until \(clock(Int64(clamping: $0.endMilliseconds))): \($0.reason)" } ?? ""
        return "\(member.name), \(member.role) at \(member.address)\(aside)"
    }

    func text(of transition: ClusterHealthView.Transition) -> String {
        let reason = transition.reason.map { " (\($0.label))" } ?? ""
        return "\(transition.name) is \(transition.to.label)\(reason), was \(transition.from.label)"
    }

    private func text(of target: Target) -> String {
        "\(target.name) at \(target.address) by \(target.probe)" + target.labels.map { ", \($0.name)=\($0.value)" }.joined()
    }

    private func text(of row: TargetRow) -> String {
        let state = row.isUp.map { $0 ? "up" : "down (\(row.problem?.label ?? "without a reason"))" } ?? "unknown"
        let (since, wall) = (clock(Int64(row.since.milliseconds)), clock(row.sinceWall.milliseconds))
        let changes = row.storedChanges
        return "\(row.id) \(state) since \(since)\(since == wall ? "" : " (wall \(wall))"), \(row.timesUp) times up, "
            + "\(row.timesDown) down, changes weigh \(changes.weight) at \(clock(Int64(changes.at.milliseconds)))"
            + (row.isImported ? ", sources \(String(row.listing.sources, radix: 2))" : "")
            + (row.isMissing ? ", missing from \(row.listing.missedPolls) polls of its job" : "")
    }

    func text(of gap: Unwatched) -> String { "no view from \(clock(gap.from.milliseconds)) to \(clock(gap.to.milliseconds))" }

    func text(of event: TargetSetEvent) -> String {
        let labels = event.labels.map { " \($0.name)=\($0.value)" }.joined()
        let problem = event.problem.map { " (\($0.label))" } ?? ""
        return "\(event.kind): \(event.count) servers \(event.names.joined(separator: " "))\(labels)\(problem)"
    }

    /// With one digit behind the point.
    static func seconds(_ duration: Duration) -> String {
        let tenths = (duration.wholeNanoseconds + 50_000_000) / 100_000_000
        return "\(tenths / 10).\(abs(tenths % 10)) s"
    }

    private static func milliseconds(_ duration: Duration) -> String {
        let hundredths = duration.wholeNanoseconds / 10_000
        return "\(hundredths / 100).\(hundredths / 10 % 10)\(hundredths % 10) ms"
    }
}
