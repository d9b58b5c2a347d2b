import ClusterHealth
import Lifecycle
import NodeReplica
import PublicPage
import RaftCore
import ResponseHistory
import StatusDocuments
import Synchronization
import ViewDocuments

/// Collects the published targets' response times in the background, so that no reader of the public port makes a node ask the others.
final class PublicLatencyService: Service {
    private let driver: NodeDriver
    private let documents: Documents
    private let source: ResponseTimeSource
    private let latest: Mutex<Figures?> = Mutex(nil)

    private struct Figures {
        let targets: [TargetID: PublicLatency]
        let collectedAt: ContinuousClock.Instant = .now
    }

    /// The service collects at once when this changes.
    private struct Question: Equatable {
        let targets: [TargetID]
        let hours: [Hours]
    }

    /// The pause after a new question is short, because a new target has no probes yet. The pause then doubles up to the longest.
    private static let shortestPause: Duration = .seconds(2)
    private static let longestPause: Duration = .seconds(180)
    private static let figuresLast: Duration = .seconds(600)

    init(driver: NodeDriver, documents: Documents, source: ResponseTimeSource) {
        self.driver = driver
        self.documents = documents
        self.source = source
    }

    /// The latest figures, or none if those are too old.
    var current: [TargetID: PublicLatency] {
        guard let figures = latest.withLock({ $0 }), figures.collectedAt + Self.figuresLast > .now else { return [:] }
        return figures.targets
    }

    func run() async throws { await cancelWhenGracefulShutdown { await self.follow() } }

    private func follow() async {
        var published: (list: [Target], lastID: TargetID?, positions: [Int], ids: [TargetID]) = ([], nil, [], [])
        var asked: Question?
        var pause: Duration = Self.shortestPause
        var due: ContinuousClock.Instant = .now
        await repeatUntilCancelled(pause: Self.shortestPause) {
            let snapshot: ReplicaSnapshot = driver.snapshot
            let view: ClusterHealthView = snapshot.view
            if let wall = view.wallTime, !documents.freshness.isStale(snapshot, at: SystemClock.moment()) {
                // This comparison is usually cheap, because arrays that share their storage compare in constant time.
                if published.list != view.targetSet.targets || published.lastID != view.targetSet.lastID {
                    let positions: [Int] = PublicSelection(view.targetSet.targets).positions
                    let reading: ViewReading = documents.reader.reading(of: view)
                    published = (view.targetSet.targets, view.targetSet.lastID, positions, positions.map { reading[$0].id })
                }
                let question: Question = Question(targets: published.ids, hours: Hours.steps(of: .day, at: wall))
                if question != asked || due <= .now {
                    pause = question == asked ? min(pause * 2, Self.longestPause) : Self.shortestPause
                    let ranges: [Hours] = question.hours + [Hours(last: .day, at: wall)]
                    take(await source.collect(published.positions, in: view, ranges: ranges), about: published.ids, in: view)
                    asked = question
                    due = .now + pause
                }
            } else {
                asked = nil
            }
        }
    }

    private func take(_ responses: CollectedResponses, about targets: [TargetID], in view: ClusterHealthView) {
        // While most voters do not respond, the median could be the figure of one bad link. The former figures are better than that.
        let unheard: Int = responses.missing.count { $0.reason == .noResponse || $0.reason == .busy }
        guard unheard * 2 <= view.membership?.voterNames.count ?? 0 else { return }
        let latencies: [PublicLatency] = targets.indices.map { responses.publicLatency(ofTarget: $0) }
        let figures: Figures = Figures(targets: Dictionary(uniqueKeysWithValues: zip(targets, latencies)))
        latest.withLock { $0 = figures }
    }
}
