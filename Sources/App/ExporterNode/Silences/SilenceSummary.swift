import Alerting
import ClusterHealth
import Redaction
import StatusDocuments

/// Who has silenced what, from the silences of all Alertmanagers that respond.
struct SilenceSummary: Sendable {
    /// Ascending by their end.
    private(set) var documents: [SilenceDocument] = []
    /// The IDs of those documents, by the name of a target or member.
    private(set) var ids: [String: [String]] = [:]

    private struct Subject: Hashable {
        let alert: String
        let member: String
    }

    private static let maximumDocuments: Int = 100
    private static let maximumTitles: Int = 3
    private static let maximumCharacters: Int = 200
    /// The copies of a silence end by the clocks of their own Alertmanagers.
    private static let sameEndMilliseconds: Int64 = 60_000

    init() {}

    /// - Parameter cluster: its `AlertSender.ownOrRules`.
    init(_ listings: [(url: String, silences: [Silence])], alerts: [ExpectedAlert], cluster: Target.Label, title: (String) -> String) {
        let alerts: AlertsByName = AlertsByName(alerts)
        var known: [[Silence.Matcher]: Set<Subject>] = [:]
        var groups: [(first: Silence, subjects: Set<Subject>)] = []
        for silence in listings.flatMap(\.silences).sorted(by: { ($0.end, $0.id) < ($1.end, $1.id) }) {
            let subjects: Set<Subject> = known[silence.matchers] ?? Self.subjects(of: silence, among: alerts, cluster)
            known[silence.matchers] = subjects
            guard !subjects.isEmpty else { continue }
            let same: Int? = groups.firstIndex { first, _ in
                first.author == silence.author && first.comment == silence.comment
                    && silence.end.milliseconds - first.end.milliseconds <= Self.sameEndMilliseconds
            }
            if let same {
                groups[same].subjects.formUnion(subjects)
            } else if groups.count < Self.maximumDocuments {
                groups.append((silence, subjects))
            }
        }
        let silenced: [Set<Subject>] = listings.map { Set($0.silences.flatMap { known[$0.matchers] ?? [] }) }
        for (silence, subjects) in groups {
            var document: SilenceDocument = SilenceDocument(
                id: silence.id, author: Self.shown(silence.author), reason: Self.shown(silence.comment), until: silence.end)
            let members: [String] = Set(subjects.map(\.member)).filter { !$0.isEmpty }.sorted()
            (document.alerts, document.count) = (Set(subjects.map(\.alert)).sorted(), members.count)
            document.titles = members.prefix(Self.maximumTitles).map(title)
            let missing: [String] = zip(listings, silenced).filter { !subjects.isSubset(of: $1) }.map(\.0.url)
            if !missing.isEmpty { document.missingIn = missing }
            documents.append(document)
            for member in members { ids[member, default: []].append(silence.id) }
        }
    }

    private static func subjects(of silence: Silence, among alerts: AlertsByName, _ cluster: Target.Label) -> Set<Subject> {
        // It would also keep the next occurrence quiet, so it stays in sight.
        if silence.isMade(by: cluster), !silence.isForOneOutage, let name = silence.alertName, let members = silence.members {
            return Set(members.map { Subject(alert: name, member: $0) })
        }
        return Set(SilenceFilter(silence).covered(among: alerts).map { Subject(alert: $0.name, member: $0.member) })
    }

    /// On one line, without credentials, and bounded. Scalars are counted, because a character can have any number of them.
    private static func shown(_ text: String) -> String {
        let start: String = String(String.UnicodeScalarView(text.unicodeScalars.prefix(20 * maximumCharacters)))
        let line: String = Redaction.text(start.split(whereSeparator: \.isWhitespace).joined(separator: " "))
        let kept: String = String(String.UnicodeScalarView(line.unicodeScalars.prefix(maximumCharacters)))
        return kept.printable + (kept == line ? "" : "…")
    }
}
