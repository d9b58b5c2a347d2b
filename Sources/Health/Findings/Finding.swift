public import ClusterHealth
public import Diagnostics
import StatusDocuments

/// A lasting problem of the monitoring itself. Its `row`, which `FindingTable.swift` defines, decides how people are told about it.
///
///     board.report([Finding(.listRefused, of: member, remarks: errors)], from: "target list")
public struct Finding: Equatable, Sendable {
    public let kind: FindingKind
    /// What the finding is about, such as a member's name. `FindingRow.scope` says what kind of thing that is. A cluster has one finding
    /// for each kind and subject.
    public internal(set) var subject: String
    /// How many targets, entries or errors the finding stands for.
    public var count: Int
    /// Where the first error is, as `file:line:column`. Empty if there is no such position.
    public var position: String = ""
    /// The names of the targets or members concerned. They are sent to all nodes, so use only names that are already in the view.
    /// Credentials in them are masked as soon as they are set, because a credential could not be recognised later in a shortened name.
    public var names: [String] { didSet { names = names.map(Redaction.text) } }
    /// Phrases that give the cause. They can quote secrets, so they are not sent to other nodes.
    /// The log and the status of the node that detected the finding do show them.
    public internal(set) var remarks: [Remark] = []
    /// Whether another alert already tells people about the problem.
    var isExplained: Bool = false
    /// Whether the finding may no longer be true, because it comes from the last report of a member that is now down or cut off.
    var isOutdated: Bool = false
    /// Whether this node has detected the finding itself.
    public internal(set) var isOwn: Bool = false

    /// The size limit for all findings that one node reports. They are part of its `HealthSample`, which is replicated every few seconds
    /// and may have at most 64 KiB.
    private static let maximumReportBytes: Int = 16_384
    private static let maximumNames: Int = 7
    private static let maximumScalars: Int = 200

    public init(_ kind: FindingKind, of subject: String = "", count: Int = 1, names: [String] = [], cause: String? = nil) {
        self.kind = kind
        self.subject = subject
        self.count = count
        self.names = names.prefix(Self.maximumNames).map(Redaction.text)
        remarks = cause.map { [Remark(kind == .advice ? .advice : .finding, $0)] } ?? []
    }

    /// Creates a finding from lines of text. Returns nil if there are none.
    public init?(_ kind: FindingKind, of subject: String = "", lines: [String], count: Int? = nil, names: [String] = []) {
        self.init(kind, of: subject, remarks: lines.map { Remark(kind == .advice ? .advice : .finding, $0) }, count: count, names: names)
    }

    /// Creates a finding from a parser's remarks. It keeps only the remarks of the level `.finding`, or only the other remarks if `kind` is
    /// `.advice`. Returns nil if no remark is kept.
    public init?(_ kind: FindingKind, of subject: String = "", remarks: [Remark], count: Int? = nil, names: [String] = []) {
        let own: [Remark] = remarks.filter { ($0.level == .finding) == (kind != .advice) }
        guard !own.isEmpty else { return nil }
        self.init(kind, of: subject, count: count ?? own.count, names: names)
        self.remarks = own
        if row.isAboutFiles { position = own.compactMap { $0.place?.position }.first ?? "" }
    }

    init?(_ reported: ReportedFinding) {
        guard let kind = FindingKind(rawValue: reported.kind) else { return nil }
        self.init(kind, of: reported.subject, count: Int(reported.count), names: reported.names)
        position = reported.position
    }

    public var lines: [String] { remarks.map(\.description) }

    /// The finding's unique key within the cluster, such as `disk_low:b`.
    public var key: String { subject.isEmpty ? kind.rawValue : "\(kind.rawValue):\(subject)" }

    /// The member that the finding is about. Empty if it is not about one member.
    public var member: String { row.scope == .member ? subject : "" }

    /// The finding's title with a lower-case first letter and no full stop, for a log line or an alert's summary.
    public var phrase: String {
        let title: Substring = row.title.dropLast()
        return title.prefix(1).lowercased() + title.dropFirst()
    }

    /// The cause, as far as this node knows it, followed by what to do.
    public var detail: String {
        let shown: ArraySlice<String> = lines.prefix(row.isAboutFiles ? 1 : Self.maximumNames)
        var parts: [String] = shown.map { $0.hasSuffix("?") || $0.hasSuffix(".") ? $0 : $0 + "." }
        if lines.count > shown.count { parts.append("The log has more errors.") }
        if lines.isEmpty, !position.isEmpty { parts.append("See \(position).") }
        if lines.isEmpty, !row.inquiry.isEmpty { parts.append(row.inquiry) }
        return (parts + [row.advice].filter { !$0.isEmpty }).joined(separator: " ")
    }

    /// Converts a node's own findings into the form that its sample carries to the other nodes.
    public static func report(_ findings: [Finding]) -> [ReportedFinding] {
        func cut(_ text: String) -> String { String(text.unicodeScalars.prefix(maximumScalars)) }
        var room: Int = maximumReportBytes
        return findings.filter { $0.row.level != .advice }.compactMap { one in
            let reported: ReportedFinding = ReportedFinding(
                kind: one.kind.rawValue, subject: one.subject, count: UInt32(clamping: one.count), position: cut(one.position),
                names: one.names.map(cut))
            guard reported.size <= room else { return nil }
            room -= reported.size
            return reported
        }
    }
}
