import ClusterHealth
import Diagnostics
public import StatusDocuments

/// Who has silenced what, from the silences of all Alertmanagers that respond.
public struct SilenceSummary: Sendable {
    /// The silences, sorted by their end.
    public private(set) var documents: [SilenceDocument] = []
    /// For each of `documents`, the sorted names of the targets and members that it covers.
    private var members: [[String]] = []

    private static let maximumDocuments: Int = 100
    private static let maximumTitles: Int = 3
    private static let maximumCharacters: Int = 200
    /// How far apart the ends of two copies of one silence may be. Each copy ends by the clock of its own Alertmanager.
    private static let sameEndMilliseconds: Int64 = 60_000

    public init() {}

    public init(_ listings: [(url: String, silences: [Silence])], due: DueAlerts, compile: LabelFilter.Compiler, title: (String) -> String)
    {
        // Cache the results, because peers list the same silences.
        var known: [(silence: Silence, subjects: [Alert.Subject])] = []
        func subjects(of silence: Silence) -> [Alert.Subject] {
            if let same = known.first(where: { $0.silence.start == silence.start && $0.silence.matchers == silence.matchers }) {
                return same.subjects
            }
            let found: [Alert.Subject] = Self.subjects(of: silence, among: due, compile)
            if !found.isEmpty { known.append((silence, found)) }
            return found
        }
        let covering: [[(silence: Silence, subjects: [Alert.Subject])]] = listings.map { listing in
            listing.silences.map { ($0, subjects(of: $0)) }.filter { !$1.isEmpty }
        }
        var groups: [(first: Silence, subjects: [Alert.Subject])] = []
        for (silence, subjects) in covering.joined().sorted(by: { ($0.silence.end, $0.silence.id) < ($1.silence.end, $1.silence.id) }) {
            let same: Int? = groups.firstIndex { first, _ in
                first.author == silence.author && first.comment == silence.comment
                    && silence.end.milliseconds - first.end.milliseconds <= Self.sameEndMilliseconds
            }
            if let same {
                groups[same].subjects += subjects
            } else if groups.count < Self.maximumDocuments {
                groups.append((silence, subjects))
            }
        }
        let silenced: [[Alert.Subject]] = covering.map { $0.flatMap(\.subjects).distinct }
        for (silence, subjects) in groups {
            var document: SilenceDocument = SilenceDocument(
                id: silence.id, author: Self.shown(silence.author), reason: Self.shown(silence.comment), until: silence.end)
            let owners: [String] = subjects.map(\.owner).filter { !$0.isEmpty }.map(due.presentName).distinct
            document.alerts = subjects.map(\.name).distinct
            document.count = owners.count
            document.titles = owners.prefix(Self.maximumTitles).map(title)
            let missing: [String] = zip(listings, silenced).filter { _, own in subjects.contains { own.position(of: $0) == nil } }.map(
                \.0.url)
            if !missing.isEmpty { document.missingIn = missing }
            documents.append(document)
            members.append(owners)
        }
    }

    /// The names of the targets whose `QuorumServerDown` the silences may cover. Nil if they may cover any.
    public static func targets(of silences: [Silence]) -> [String]? {
        var names: [String] = []
        for silence in silences where silence.alertName == nil || silence.alertName == Alert.Name.serverDown.rawValue {
            guard let members = silence.members else { return nil }
            names += members
        }
        return names
    }

    /// The silences that cover some target or member for which `isIncluded` is true. The result also has the silences about the cluster as
    /// a whole.
    public func documents(about isIncluded: (String) -> Bool) -> [SilenceDocument] {
        zip(documents, members).filter { $1.isEmpty || $1.contains(where: isIncluded) }.map(\.0)
    }

    /// The IDs of the documents about a target or member; nil when there is none.
    public func ids(of name: String) -> [String]? {
        let ids: [String] = documents.indices.filter { members[$0].position(of: name) != nil }.map { documents[$0].id }
        return ids.isEmpty ? nil : ids
    }

    private static func subjects(of silence: Silence, among due: DueAlerts, _ compile: LabelFilter.Compiler) -> [Alert.Subject] {
        // If this cluster made the silence and did not limit it to one outage, show it even when it covers no alert now, because it would
        // also mute the next occurrence.
        if silence.isMade(by: due.sender), !silence.isForOneOutage, let name = silence.alertName {
            return (silence.members ?? [""]).map { Alert.Subject(name: name, member: $0) }
        }
        return SilenceFilter(silence, compile: compile).covered(among: due).map(\.subject)
    }

    /// The text on one line, without credentials, and truncated. The limit counts Unicode scalars, because one character can have any
    /// number of them.
    private static func shown(_ text: String) -> String {
        let start: String = String(String.UnicodeScalarView(text.unicodeScalars.prefix(20 * maximumCharacters)))
        let line: String = Redaction.prose(start.split(whereSeparator: \.isWhitespace).joined(separator: " "))
        let kept: String = String(String.UnicodeScalarView(line.unicodeScalars.prefix(maximumCharacters)))
        return kept.printable + (kept == line ? "" : "…")
    }
}
