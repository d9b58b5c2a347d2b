// The rule for missing data. A row keeps its last verdict while too few probers vote, so `TargetRow.isUp` alone can be out of date.

extension TargetSet {
    /// Whether enough probers vote on the target for its row to describe the present. A new target has data before its first verdict.
    func hasData(at position: Int) -> Bool { !isBlind && !rows[position].hasNoData }

    /// The target's present verdict. Nil before the first one, and while the target has no data.
    func isUp(at position: Int) -> Bool? { hasData(at: position) ? rows[position].isUp : nil }

    func isDown(at position: Int) -> Bool { isUp(at: position) == false }
}

extension TargetRow {
    /// Like `TargetSet.isUp(at:)`, for a caller that treats a blind target set separately.
    public var isUpUnlessBlind: Bool? { hasNoData ? nil : isUp }
}
