import Logging
import StatusDocuments

/// Logs each change of how alerts arrive, once.
struct DeliveryLog {
    private let logger: Logger
    private var former: AlertingDocument?
    private var formerlyAlarmed: [Int] = []

    init(_ logger: Logger) { self.logger = logger }

    /// - Parameter alarmed: positions of the Alertmanagers that this node tells that there is no leader.
    mutating func note(_ document: AlertingDocument, alarmed: [Int]) {
        for (position, one) in document.alertmanagers.enumerated() {
            let before: AlertingDocument.Alertmanager? = former?.alertmanagers[position]
            if let error = one.error, before?.error == nil {
                logger.warning("delivery to the Alertmanager \(one.url) fails: \(error)")
            } else if one.error == nil, before?.error != nil {
                logger.info("delivery to the Alertmanager \(one.url) works again")
            }
            if let warning = one.warning, before?.warning == nil {
                logger.warning("the Alertmanager \(one.url): \(warning)")
            } else if one.warning == nil, one.error == nil, before?.warning != nil {
                logger.info("the Alertmanager \(one.url) confirms all alerts again")
            }
            let (failing, former): ([FailingReceiver], [FailingReceiver]) = (one.failingReceivers ?? [], before?.failingReceivers ?? [])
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
        if let missing = document.missingPeers, former?.missingPeers == nil { logger.warning("Alertmanagers are no peers: \(missing)") }
        if document.settingsDiffer, former?.settingsDiffer != true {
            logger.warning("the leader does not send alerts with this node's settings: compare the --alert flags")
        }
        (former, formerlyAlarmed) = (document, alarmed)
    }
}
