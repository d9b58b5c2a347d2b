public import RaftCore

/// One observer's opinion of one member.
public enum Observation: UInt8, Equatable, Sendable, CaseIterable {
    /// The observation counts neither for nor against the member. For example, the observer has not heard from the member yet. Or the
    /// member has only just said that it waits to heal, because its store was rolled back.
    case noOpinion = 0
    /// The observer is in contact with the member.
    case reaching = 1
    /// The member has timed out, because there was no contact for `down-after` of the observer's awake time. `AwakeClock` stretches the
    /// timeout after missed deadlines. While the member waits to heal its rolled-back store, its messages do not count as contact.
    case lostBySilence = 2
    /// The member's connection broke at least `refusalDelay` ago, and a redial since then was refused.
    case lostByRefusal = 3
    /// The member's connection has closed, and the member has not reconnected. `Observer` never reports this value.
    case lostByClosing = 4

    /// Whether the observer has lost the member.
    public var isLost: Bool { lossReason != nil }

    /// Why the member is lost, or nil if it is not lost.
    public var lossReason: DownReason? {
        switch self {
        case .noOpinion, .reaching: return nil
        case .lostBySilence: return .silent
        case .lostByRefusal: return .refused
        case .lostByClosing: return .closed
        }
    }
}

/// One observer's opinion of every member that it watches. A report never includes the observer itself.
public struct ObserverReport: Equatable, Sendable {
    public var observer: NodeID
    public var observations: NodeMap<Observation>

    public init(observer: NodeID, observations: NodeMap<Observation> = NodeMap()) {
        self.observer = observer
        self.observations = observations
    }
}
