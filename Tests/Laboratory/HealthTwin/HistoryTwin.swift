public import ClusterHealth

/// A target as one prober sees it, written a second time from the description of `TargetHistory`.
///
/// It keeps all outcomes, and counts anew after each.
public struct HistoryTwin {
    /// The newest first; true for an answer.
    private var outcomes: [Bool] = []
    private var isLost = false
    /// How often the server came back since it was last steady.
    private var returns = 0
    /// Whether the failure that began the last row of failures was a surprise.
    private var wasSurprise = true

    /// An early probe has failed since the lost server began to answer.
    private var isLimited = false

    private var earlyFailures = 0

    public init() {}

    private func row(of outcome: Bool) -> Int { outcomes.prefix { $0 == outcome }.count }

    public mutating func maintenanceBegins() { returns = 0 }

    public mutating func ended(isAnswered: Bool, isInMaintenance: Bool = false) {
        if isAnswered, isInMaintenance { self = HistoryTwin() }
        if !isAnswered, isLost, outcomes.first == true, !isLimited {
            outcomes.insert(contentsOf: [true, false], at: 0)
            earlyFailures += 1
            return isLimited = true
        }
        if !isAnswered { earlyFailures = 0 }
        defer { isLimited = isLimited && isLost && isAnswered && earlyFailures > 1 }
        // One that has never failed counts as steady.
        if !isAnswered, outcomes.first != false { wasSurprise = (row(of: true) >= 16 || !outcomes.contains(false)) && returns < 2 }
        outcomes.insert(isAnswered, at: 0)
        if isAnswered {
            if isLost, row(of: true) >= [2, 8, 16][min(returns, 2)] { (isLost, returns) = (false, returns + 1) }
            if row(of: true) >= 64 { returns = 0 }
        } else if row(of: false) >= [2, 2, 4, 8][min(returns, 3)] {
            isLost = true
        }
    }

    /// The stage that the prober must report; nil for a server that it reaches.
    public var stage: TargetException.Stage? {
        guard let newest = outcomes.first else { return .unprobed }
        if isLost { return .lost }
        return newest ? nil : wasSurprise ? .failing : .wavering
    }
}
