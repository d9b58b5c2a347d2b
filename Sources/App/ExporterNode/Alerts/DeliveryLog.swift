import Logging
import StatusDocuments

/// Logs one line when an Alertmanager's receiver starts or stops failing, and when this node starts to post `QuorumNoLeader`.
struct DeliveryLog {
    private let logger: Logger
    private var former: AlertingDocument?
    private var formerlyAlarmed: [Int] = []

    init(_ logger: Logger) { self.logger = logger }

    /// Logs what has changed since the previous call.
    ///
    /// - Parameter alarmed: the positions of the Alertmanagers to which this node posts `QuorumNoLeader`.
    mutating func note(_ document: AlertingDocument, alarmed: [Int]) {
        for (position, one) in document.alertmanagers.enumerated() {
            let before: AlertingDocument.Alertmanager? = former?.alertmanagers[position]
            let failing: [FailingReceiver] = one.failingReceivers ?? []
            let former: [FailingReceiver] = before?.failingReceivers ?? []
            for receiver in failing where !former.contains(receiver) {
                logger.warning("notifications \(receiver.words.printable) fail at the Alertmanager \(one.url)")
            }
            for receiver in former where !failing.contains(receiver) {
                logger.info("notifications \(receiver.words.printable) no longer fail at the Alertmanager \(one.url)")
            }
            if alarmed.contains(position), !formerlyAlarmed.contains(position) {
                logger.warning("no leader posts to the Alertmanager \(one.url), so this node pages")
            }
        }
        former = document
        formerlyAlarmed = alarmed
    }
}
