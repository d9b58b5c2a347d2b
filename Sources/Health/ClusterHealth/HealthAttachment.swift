public import RaftCore

/// What a heartbeat and its reply carry beside the consensus message.
public struct HealthAttachment: Equatable, Sendable {
    /// In a reply: the sender's sample, if it is newer than the last sample that the sender attached.
    public var sample: HealthSample?
    /// In a reply: the sender's report on the other members. Nil if the sender is not a voter.
    public var report: ObserverReport?
    /// A checksum of the view. A reply carries the checksum of the sender's own view. A heartbeat carries the checksum on which a majority
    /// of the voters agree.
    public var digest: ViewDigest?
    /// In a reply: the sender's report about targets, if it is newer than the last such report that the sender attached.
    public var targets: TargetReport?
    public var history: HistoryMessage?
    /// In a heartbeat: the leader's count of how many voters may fail.
    public var tolerance: FailureTolerance?
    /// In a heartbeat: the member whose turn it is to upload a long target list to the leader.
    public var uploader: NodeID?
    /// The sender's clock, and the cluster's wall time.
    public var clock: ClockReport?

    public init(
        sample: HealthSample? = nil, report: ObserverReport? = nil, digest: ViewDigest? = nil, targets: TargetReport? = nil,
        history: HistoryMessage? = nil, tolerance: FailureTolerance? = nil
    ) {
        self.sample = sample
        self.report = report
        self.digest = digest
        self.targets = targets
        self.history = history
        self.tolerance = tolerance
    }
}

/// A checksum of the view after the entry at `index` was applied. Replicas must have the same checksum at the same index.
public struct ViewDigest: Equatable, Sendable {
    public var index: LogIndex
    /// The encoding of the view from which the checksum was computed. Digests of different formats cannot be compared.
    public var format: UInt32
    public var value: UInt64

    public init(index: LogIndex, format: UInt32, value: UInt64) {
        self.index = index
        self.format = format
        self.value = value
    }
}
