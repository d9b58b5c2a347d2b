import ClusterHealth

/// For the down targets in one view, why their pages are not due yet. Obvious reasons, such as maintenance or the usual hold, are left out.
struct PageWaits: Sendable {
    private var waits: [TargetID: Wait] = [:]

    private struct Wait: Equatable {
        let reason: PageWait
        var parent: TargetID?
        var isParentInMaintenance: Bool = false
    }

    /// - Complexity: O(open outages × log targets)
    init(_ reading: ViewReading) {
        let view: ClusterHealthView = reading.view
        let open: OpenOutages = OpenOutages(undecided: view)
        for item in open.targets {
            guard let reason = item.details.wait else { continue }
            let id: TargetID = reading[item.position].id
            switch reason {
            case .flapping, .duplicate: waits[id] = Wait(reason: reason)
            case .dependency:
                // Skip the target if its page waits only for a probe, because that wait ends in a moment. The probe is either of the
                // parent, or of the target itself after the parent has recovered.
                guard let parent = open.awaitedParent(of: item.position, in: view) else { continue }
                waits[id] = Wait(reason: reason, parent: reading[parent.position].id, isParentInMaintenance: parent.isInMaintenance)
            case .hold, .maintenance, .noData, .recovering, .stopped: break
            }
        }
    }

    /// An event for each wait that is new or has changed since `former`.
    ///
    /// - Parameter reading: the reading from which these waits were made.
    func events(since former: PageWaits, in reading: ViewReading, at time: Int64) -> [RecordedEvent] {
        func name(_ id: TargetID) -> String { reading.status(of: id)?.name ?? "" }
        return waits.filter { former.waits[$0.key] != $0.value }.sorted { $0.key < $1.key }.map { id, wait in
            let own: String = wait.reason == .flapping ? "a flapping target waits at least five minutes" : "the former name alerts"
            let state: String = wait.isParentInMaintenance ? "in maintenance" : "down"
            return RecordedEvent(
                .wait, of: [name(id)], wait.parent == nil ? "no page yet, because \(own)" : "no page yet, because a parent is \(state)",
                detail: wait.parent.map { ": \(name($0))" } ?? "", fields: ["wait": wait.reason.rawValue], at: time)
        }
    }
}
