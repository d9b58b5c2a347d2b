/// Works out which probers can be lost while all targets keep their verdicts. Both the headline and `members can-stop` use it.
public struct ProberTolerance {
    private let status: StatusDocument
    private let voters: [MemberStateDocument]

    /// How many probers a verdict needs.
    private static let fewest: Int = 2

    public init(_ status: StatusDocument, _ view: ViewDocument) {
        self.status = status
        voters = view.members.filter { $0.role == "voter" }
    }

    /// A warning about the targets that stopping `member` would make unknown. Nil if every target keeps its verdict.
    public func warning(stopping member: String) -> String? {
        let isProbing: Bool = voters.contains { $0.member == member && !$0.isAway }
        guard isProbing, let targets = status.targets, targets.counts.total > 0 else { return nil }
        let causes: [String] = voters.filter { $0.member != member }.compactMap(Self.absence)
        if failureTolerance(without: member) < 0, !causes.isEmpty {
            return "without \(member), the targets may be unknown, because \(Words.list(causes))"
        }
        guard status.indispensable.contains(member) else { return nil }
        return status.dependence.map { "without \(member), some targets will be unknown: \($0)" }
    }

    /// How many more probers may fail. Negative when too few are left.
    func failureTolerance(without member: String? = nil) -> Int {
        voters.count { $0.member != member && Self.absence(of: $0) == nil } - Self.fewest
    }

    private static func absence(of voter: MemberStateDocument) -> String? {
        let state: String? = voter.isAway ? "down" : voter.proberTrouble
        return state.map { "prober \(voter.member) is \($0.split(separator: "_").joined(separator: " "))" }
    }
}
