import Diagnostics
import StatusDocuments

/// One thing that a node has seen or done. Nodes store and exchange it as JSON, so properties may only be added.
///
///     RecordedEvent(.probeFailed, of: ["orders"], "status 503", detail: " from 10.0.2.3", at: now)
public struct RecordedEvent: Codable, Equatable, Sendable {
    /// When the event happened, in milliseconds since 1970.
    public var at: Int64
    public let kind: Kind
    /// The names of targets or members. An event that was read from a record has only the first `maximumNames`.
    public var subjects: [String]
    public var count: Int
    /// The part of the event's text that is the same for every subject.
    public let summary: String
    /// The part of the text that is specific to this subject. It follows the summary.
    public var detail: String
    /// Machine-readable values. `docs/api.md` lists the usual ones, and these are the others:
    ///
    /// - `maintenance`: the target went down during maintenance.
    /// - `of`: `member`, if the event is about the state of a node.
    /// - `due`: the finding begins to alert. `brief`: the finding has ended without ever alerting.
    /// - `parent_depth`: on the events of a parent, the number of parents above it.
    /// - `wait`: why a page waits.
    public var fields: [String: String]
    /// The lines of a target's error response. This property is left out of `CodingKeys`, so that it is never sent to another node.
    public var response: [String]?
    /// If the event is about a rename, the subject's former name, whose earlier events the subject inherits. The record stores this name in
    /// the table `renames`, and does not truncate it.
    var formerName: String?
    /// Set if this machine's clock has dated the event, because the cluster's time was unknown. It says when the machine booted by that
    /// clock. The cluster's time gives another date for the boot, and the difference corrects `at`.
    public var bootTime: Int64?

    private enum CodingKeys: String, CodingKey { case at, kind, subjects, count, summary, detail, fields }

    /// The kind of an event. It is a string rather than an enum, because a peer may run a later version with more kinds.
    public struct Kind: RawRepresentable, Codable, Hashable, Sendable {
        public let rawValue: String

        public static let probeFailed: Kind = Kind(rawValue: "probe_failed")
        public static let probeSucceeded: Kind = Kind(rawValue: "probe_succeeded")
        /// The target is up, but one of its IP addresses has failed, or its requests for a gzipped response have failed.
        public static let addressFailed: Kind = Kind(rawValue: "address_failed")
        public static let addressSucceeded: Kind = Kind(rawValue: "address_succeeded")
        public static let down: Kind = Kind(rawValue: "down")
        public static let up: Kind = Kind(rawValue: "up")
        /// A change to a state other than up or down.
        public static let state: Kind = Kind(rawValue: "state")
        /// An event that says why the page of an outage is not due yet.
        public static let wait: Kind = Kind(rawValue: "wait")
        public static let warning: Kind = Kind(rawValue: "warning")
        public static let maintenance: Kind = Kind(rawValue: "maintenance")
        public static let member: Kind = Kind(rawValue: "member")
        public static let leader: Kind = Kind(rawValue: "leader")
        public static let list: Kind = Kind(rawValue: "list")
        /// A period in which nothing was monitored or recorded. Such an event is part of every target's timeline.
        public static let gap: Kind = Kind(rawValue: "gap")
        public static let finding: Kind = Kind(rawValue: "finding")
        public static let alert: Kind = Kind(rawValue: "alert")
        public static let command: Kind = Kind(rawValue: "command")
        /// A node has started or stopped, or has lost its leader or its majority.
        public static let node: Kind = Kind(rawValue: "node")
        /// Stands for events that `FlapDamper` has left out.
        public static let flapping: Kind = Kind(rawValue: "flapping")

        public init(rawValue: String) { self.rawValue = rawValue }

        /// Whether the event is one node's own observation, so that it matters which nodes have recorded it.
        var isObservation: Bool { [.probeFailed, .probeSucceeded, .addressFailed, .addressSucceeded, .node, .flapping].contains(self) }
        /// Whether the event's summary is worded to follow "is" or "are".
        var isPredicate: Bool { [.down, .up, .state, .warning, .maintenance, .member, .leader, .list].contains(self) }
    }

    /// The phrases by which `markRoutine` recognises events, including those in old records.
    public static let noLeader: String = "no leader is known"
    public static let resolvedPrefix: String = "resolved: "
    public static let alertResolved: String = "resolved at Alertmanager"

    static let maximumNames: Int = 5
    private static let maximumScalars: Int = 400

    /// Creates an event. Its texts are truncated, credentials are redacted, and control characters are escaped.
    public init(
        _ kind: Kind, of subjects: [String] = [], _ summary: String, detail: String = "", fields: [String: String?] = [:], at: Int64
    ) {
        self.at = at
        self.kind = kind
        self.subjects = subjects.map(Self.key)
        count = subjects.count
        // These kinds quote a person's reason, whose links must keep working.
        let rule: Redaction.Rule = kind == .maintenance || kind == .command ? .prose : .text
        self.summary = Self.cleaned(summary, rule)
        self.detail = Self.cleaned(detail, rule)
        self.fields = fields.compactMapValues { $0.map { Self.cleaned($0, rule) } }
    }

    /// The event as a sentence that begins with its subjects, such as `db1 is slow`.
    ///
    /// - Parameters:
    ///   - isOfOneSubject: whether the reader knows the subject, so that only a predicate needs the name.
    ///   - title: returns the display title for a name.
    public func text(isOfOneSubject: Bool, title: (String) -> String) -> String {
        let phrase: String = summary + detail
        let more: Int = count - subjects.count
        let who: String = Words.list(subjects.map(title) + (more > 0 ? ["\(Words.number(more)) more"] : []))
        if kind.isPredicate { return "\(who) \(count == 1 ? "is" : "are") \(phrase)" }
        // A finding's text already names its member.
        return isOfOneSubject || who.isEmpty || kind == .finding ? phrase : "\(who): \(phrase)"
    }

    /// A name in the form that the record stores. Control characters are escaped, because tabs and line feeds separate names there.
    static func key(_ name: String) -> String { name.utf8.allSatisfy { (32..<127).contains($0) } ? name : name.printable }

    /// A key that is equal for events that can be merged into one.
    var likeness: String { "\(kind.rawValue) \(summary)" }

    /// Like `likeness`, but it also differs between a parent and the targets that depend on it. They must not share a line of the timeline,
    /// because the parent's name would be lost among the others.
    var crowdLikeness: String { fields[Parents.field].map { "\($0) \(likeness)" } ?? likeness }

    /// Merges this event with similar later ones, keeping what they have in common.
    ///
    /// The result keeps the subjects that sort first. So all probers keep the same subjects, even if they saw the targets in a different
    /// order.
    func joined(with others: some Sequence<RecordedEvent>) -> RecordedEvent {
        var all: RecordedEvent = self
        all.subjects = Array(subjects.sorted().prefix(Self.maximumNames))
        for other in others {
            all.subjects = Array((all.subjects + other.subjects).sorted().prefix(Self.maximumNames))
            all.at = min(all.at, other.at)
            all.count += other.count
            all.response = nil
            if all.detail != other.detail { all.detail = "" }
            if all.fields != other.fields { all.fields = all.fields.filter { other.fields[$0.key] == $0.value } }
        }
        return all
    }

    /// How far to move an event that has the `bootTime` `own`. Small differences come from reading the clocks.
    static func correction(from own: Int64, to agreed: Int64) -> Int64 { abs(agreed - own) > 1_000 ? agreed - own : 0 }

    private static func cleaned(_ text: String, _ rule: Redaction.Rule) -> String {
        let masked: String = rule.masking(text)
        return key(masked.utf8.count <= maximumScalars ? masked : String(masked.unicodeScalars.prefix(maximumScalars)))
    }
}
