public import ClusterHealth
import Redaction
public import Remarks
import StatusDocuments

/// A lasting problem of the monitoring itself. Its `row` in the table decides how people hear of it.
///
///     board.report([Finding(.listRefused, of: member, remarks: errors)], from: "target list")
public struct Finding: Equatable, Sendable {
    public let kind: FindingKind
    /// What the row's `scope` says. A cluster has one finding for each kind and subject.
    public internal(set) var subject: String
    /// How many targets, entries or errors it stands for.
    public var count: Int
    /// `file:line:column` of the first one, or empty.
    public var position: String = ""
    /// Of targets or members. They are replicated, so they must be names that the view has already. They are masked here,
    /// because a secret cannot be recognised any more in a name that was shortened.
    public var names: [String] { didSet { names = names.map(Redaction.text) } }
    /// Phrases with the cause. They can quote secrets, so those of a detector never leave its node.
    public internal(set) var remarks: [Remark] = []
    /// Whether another alert tells people of it.
    var isExplained: Bool = false
    /// Whether it is only the last word of a member that is down or cut off.
    var isOutdated: Bool = false
    /// Whether this node has detected it.
    public internal(set) var isOwn: Bool = false

    /// A sample is replicated every few seconds, and has at most 64 KiB.
    private static let maximumReportBytes: Int = 16_384
    private static let maximumNames: Int = 7
    private static let maximumScalars: Int = 200

    public init(_ kind: FindingKind, of subject: String = "", count: Int = 1, names: [String] = [], cause: String? = nil) {
        (self.kind, self.subject, self.count, self.names) = (kind, subject, count, names.prefix(Self.maximumNames).map(Redaction.text))
        remarks = cause.map { [Remark(kind == .advice ? .advice : .finding, $0)] } ?? []
    }

    /// Nil without lines.
    public init?(_ kind: FindingKind, of subject: String = "", lines: [String], count: Int? = nil, names: [String] = []) {
        self.init(kind, of: subject, remarks: lines.map { Remark(kind == .advice ? .advice : .finding, $0) }, count: count, names: names)
    }

    /// Takes a parser's advice for the kind `advice`, and its findings for any other. Nil if there are none.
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

    /// Tells it from the cluster's other findings, such as `disk_low:b`.
    public var key: String { subject.isEmpty ? kind.rawValue : "\(kind.rawValue):\(subject)" }

    /// The member that it is about, or empty.
    public var member: String { row.scope == .member ? subject : "" }

    /// The row's title without its capital and its full stop, for a log line or a summary.
    public var phrase: String {
        let title: Substring = row.title.dropLast()
        return title.prefix(1).lowercased() + title.dropFirst()
    }

    /// The cause as far as this node knows it, and what to do.
    public var detail: String {
        let shown: ArraySlice<String> = lines.prefix(row.isAboutFiles ? 1 : Self.maximumNames)
        var parts: [String] = shown.map { $0.hasSuffix("?") || $0.hasSuffix(".") ? $0 : $0 + "." }
        if lines.count > shown.count { parts.append("The log has more errors.") }
        if lines.isEmpty, !position.isEmpty { parts.append("See \(position).") }
        if lines.isEmpty, !row.inquiry.isEmpty { parts.append(row.inquiry) }
        return (parts + [row.advice].filter { !$0.isEmpty }).joined(separator: " ")
    }

    /// What a node tells the others of its own findings.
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
