import ClusterHealth
import ClusterTransport
import EventLoops
import NodeReplica
import RaftCore
import WireFormat

// Nodes exchange their latest probe results (measurements) only for display. No decision depends on them, so they bypass both `Node` and
// the `FlightRecorder`.

/// A request that waits for other probers' measurements.
struct MeasurementPoll {
    var awaited: [NodeID]
    var received: NodeMap<TargetMeasurement>
    let deadline: IOLoop.Timer
    let continuation: CheckedContinuation<NodeMap<TargetMeasurement>, Never>

    /// The limit on polls in flight.
    /// Further requests get only this node's measurement, so that web clients cannot fill the queues between nodes.
    static let maximumInFlight = 64
}

extension NodeDriver {
    /// Collects each prober's latest result for a target: this node's own, and those of the other probers that reply within `timeout`.
    func measurements(of target: TargetID, by probers: [NodeID], within timeout: Duration) async -> NodeMap<TargetMeasurement> {
        let snapshot = snapshot
        var own = NodeMap<TargetMeasurement>()
        own[snapshot.status.id] = watcher?.measurement(of: target)
        let peers = probers.filter { snapshot.peers[$0]?.isUp == true }
        guard !peers.isEmpty, polls.count < MeasurementPoll.maximumInFlight else { return own }
        // The sequence number is random, so that a late reply to this node's former process matches nothing.
        let sequence = UInt64.random(in: 0 ... .max)
        return await withCheckedContinuation { continuation in
            let deadline = executor.loop.schedule(after: timeout) {
                self.assumeIsolated { $0.finishPoll(sequence) }
            }
            polls[sequence] = MeasurementPoll(awaited: peers, received: own, deadline: deadline, continuation: continuation)
            for peer in peers { transport?.send(.measurementRequest(sequence: sequence, target), to: peer) }
        }
    }

    /// Handles a member's frame about measurements or timelines, and gives every other event to the node.
    func route(_ event: NetworkEvent) {
        if case .frame(.measurementRequest(let sequence, let target), let connection) = event {
            guard let member = node.member(on: connection), let measurement = watcher?.measurement(of: target) else { return }
            transport?.send(.measurementReply(sequence: sequence, measurement), to: member)
        } else if case .frame(.measurementReply(let sequence, let measurement), let connection) = event {
            guard let member = node.member(on: connection), let index = polls[sequence]?.awaited.firstIndex(of: member) else { return }
            polls[sequence]?.awaited.remove(at: index)
            polls[sequence]?.received[member] = measurement
            if polls[sequence]?.awaited.isEmpty == true { finishPoll(sequence) }
        } else if case .frame(.timeline(let frame), let connection) = event {
            if let member = node.member(on: connection) { timelineFrames.continuation.yield((frame, member)) }
        } else {
            perform(.network(event))
        }
    }

    private func finishPoll(_ sequence: UInt64) {
        guard let poll = polls.removeValue(forKey: sequence) else { return }
        executor.loop.cancel(poll.deadline)
        poll.continuation.resume(returning: poll.received)
    }
}
