import Alerting
import AlertmanagerAPI
import ClusterHealth
import Synchronization
import ViewDocuments
import WatchList

/// The silences that this node has last read, and what they cover.
actor SilenceBoard {
    private let urls: [String]
    /// The silences of each Alertmanager, or nil for one that does not respond.
    private var listings: [[Silence]?]
    /// The target set's revision and the time when `match` last computed the summary. Nil if the silences have changed since.
    private var matched: (revision: UInt64, at: ContinuousClock.Instant)?
    /// The latest result of `match`. It is kept outside the actor's isolation, so that no request has to wait while `match` runs.
    private nonisolated let latest: Mutex<SilenceSummary> = Mutex(SilenceSummary())

    /// How long the result of `match` is reused. It has to expire, because members change without a new revision of the targets.
    private static let matchLasts: Duration = .seconds(5)

    init(urls: [String]) {
        self.urls = urls.map(\.published)
        listings = urls.map { _ in nil }
    }

    nonisolated var summary: SilenceSummary { latest.withLock { $0 } }

    func record(_ silences: [Silence]?, of position: Int) {
        if listings[position] != silences {
            listings[position] = silences
            matched = nil
        }
    }

    func match(_ view: ClusterHealthView, sender: AlertSender, listed: [Alert], reader: ViewReader) {
        if let matched, matched.revision == view.targetSet.revision, matched.at + Self.matchLasts > .now { return }
        let read: [(url: String, silences: [Silence])] = zip(urls, listings).compactMap { url, silences in silences.map { (url, $0) } }
        var summary: SilenceSummary = SilenceSummary()
        if read.contains(where: { !$0.silences.isEmpty }) {
            let targets: [String]? = SilenceSummary.targets(of: read.flatMap(\.silences))
            let due: DueAlerts = DueAlerts(reader.reading(of: view), sender: sender, listed: listed, targets: targets)
            summary = SilenceSummary(read, due: due, compile: LabelFilter.re2, title: reader.titles(of: view.targetSet).title(of:))
        }
        latest.withLock { $0 = summary }
        matched = (view.targetSet.revision, .now)
    }
}
