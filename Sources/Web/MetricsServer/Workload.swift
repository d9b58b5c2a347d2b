import Dispatch

/// How much a request may compute. Each kind has its own threads and its own limit of requests in flight, so no kind can delay another.
public enum Workload: Sendable {
    /// A scrape or a health check. It runs on Swift's shared pool, which has only one thread for each CPU.
    case urgent
    /// A request for the cluster's status. It has a thread of its own, because it awaits many actors, and would queue again after each.
    case status
    /// Any other request of a usual size. A server builds these responses on one thread.
    case document
    /// A request for thousands of targets, or with such a body. A server builds these one at a time, on a further thread.
    case largeDocument
}

/// The threads and the limits of one server's workloads.
struct Workers: Sendable {
    private let urgent: RequestGate
    private let status: (gate: RequestGate, thread: QueueExecutor)
    private let documents: (gate: RequestGate, thread: QueueExecutor)
    private let largeDocuments: (gate: RequestGate, thread: QueueExecutor)

    init(limits: WebLimits) {
        urgent = RequestGate(maximum: limits.requests)
        status = (RequestGate(maximum: limits.requests), QueueExecutor(name: "status"))
        documents = (RequestGate(maximum: limits.requests), QueueExecutor(name: "documents"))
        largeDocuments = (RequestGate(maximum: limits.requests), QueueExecutor(name: "large documents"))
    }

    /// Runs `respond` on the workload's thread. Returns nil if the request counts against a limit that is reached.
    func run(_ workload: Workload, isCounted: Bool, _ respond: () async -> WebResponse) async -> WebResponse? {
        let (gate, thread): (RequestGate, QueueExecutor?) =
            switch workload {
            case .urgent: (urgent, nil)
            case .status: status
            case .document: documents
            case .largeDocument: largeDocuments
            }
        guard !isCounted || gate.enter() else { return nil }
        defer { if isCounted { gate.leave() } }
        return await withTaskExecutorPreference(thread, operation: respond)
    }
}

/// Runs tasks on a serial queue, which Dispatch gives a thread even when all CPUs are busy. A task that awaits lets the next one run.
private final class QueueExecutor: TaskExecutor {
    private let queue: DispatchQueue

    init(name: String) { queue = DispatchQueue(label: name) }

    func enqueue(_ job: consuming ExecutorJob) {
        let job: UnownedJob = UnownedJob(job)
        queue.async { unsafe job.runSynchronously(on: self.asUnownedTaskExecutor()) }
    }
}
