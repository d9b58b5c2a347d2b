/// How many voters may fail, as the leader has last told this node.
public struct ToleranceDocument: Codable, Equatable, Sendable {
    /// How many voters may fail without the loss of the quorum.
    public var quorum: Int
    /// How many voters may fail without making a target unknown. This considers only the targets for which some prober already has no
    /// results. Absent if there are no such targets.
    public var targets: Int?
    /// Among the targets for which some prober has no results, how many would become unknown if a single node failed.
    public var dependent: Int
    /// The nodes whose failure alone would make one of the `dependent` targets unknown, sorted by name.
    public var indispensable: [String]
    /// The titles of the first few `dependent` targets. Absent if there are none.
    public var dependentTitles: [String]?
    /// The probers that have no results for some of the `dependent` targets, sorted by name. Absent like `dependentTitles`.
    public var withoutResults: [String]?
    /// The voters that do not keep up with the leader, sorted by name.
    public var lagging: [String]?
    /// The pairs of voters that cannot reach each other, sorted by name.
    public var brokenLinks: [[String]]?

    enum CodingKeys: String, CodingKey {
        case quorum, targets, dependent, indispensable, lagging
        case brokenLinks = "broken_links"
        case dependentTitles = "dependent_titles"
        case withoutResults = "without_results"
    }

    public init(quorum: Int, targets: Int? = nil, dependent: Int = 0, indispensable: [String] = []) {
        self.quorum = quorum
        self.targets = targets
        self.dependent = dependent
        self.indispensable = indispensable
    }
}

extension Words {
    /// Describes the faults, such as `d does not keep up, and b and c cannot reach each other`. Nil if there are none.
    public static func faults(lagging: [String], unreached: [String], brokenLinks: [[String]]) -> String? {
        func clause(_ names: [String], _ verb: String) -> [String] {
            names.isEmpty ? [] : ["\(list(names)) \(names.count == 1 ? "does" : "do") not \(verb)"]
        }
        let voters: [String] =
            clause(lagging.filter(unreached.contains), "respond") + clause(lagging.filter { !unreached.contains($0) }, "keep up")
        let pairs: [String] = brokenLinks.map { list($0) }
        let links: [String] = pairs.prefix(1).map { "\($0) cannot reach each other" + pairs.dropFirst().map { ", nor can \($0)" }.joined() }
        return voters.isEmpty && links.isEmpty ? nil : (voters + links).joined(separator: ", and ")
    }
}

extension StatusDocument {
    /// The nodes whose loss makes some targets unknown, ascending.
    var indispensable: [String] {
        let all: [String] = ((targets?.namedProbers?.indispensable ?? []) + (tolerance?.indispensable ?? [])).sorted()
        return all.indices.filter { $0 == 0 || all[$0] != all[$0 - 1] }.map { all[$0] }
    }

    /// Describes the targets that depend on a single node, such as `db1 becomes unknown if a or b fails, because c has no results for it`.
    /// Nil if there are none. A target can depend on one node because of its label `quorum_probers`, or because another prober has no
    /// results. Both can apply to the same target, so each cause has its own clause, and the counts are not added.
    var dependence: String? {
        var clauses: [String] = []
        if let named = targets?.namedProbers, named.dependent > 0 {
            let cause: String = "\(named.dependent == 1 ? "its" : "their") label quorum_probers leaves no prober to spare"
            clauses.append(Self.dependence(of: named.dependent, named.dependentTitles, on: named.indispensable, because: cause))
        }
        if let tolerance, tolerance.dependent > 0 {
            let probers: [String] = tolerance.withoutResults ?? ["another prober"]
            let cause: String =
                "\(Words.list(probers)) \(probers.count == 1 ? "has" : "have") no results for \(tolerance.dependent == 1 ? "it" : "them")"
            clauses.append(Self.dependence(of: tolerance.dependent, tolerance.dependentTitles, on: tolerance.indispensable, because: cause))
        }
        return clauses.isEmpty ? nil : clauses.joined(separator: ", and ")
    }

    private static func dependence(of count: Int, _ titles: [String]?, on nodes: [String], because cause: String) -> String {
        let shown: [String] = (titles ?? []).map(Words.shortened)
        let others: Int = count - shown.count
        let rest: String = "\(Words.number(others)) \(shown.isEmpty ? "" : "more ")\(others == 1 ? "target" : "targets")"
        let subject: String = Words.list(shown + (others > 0 ? [rest] : []))
        let failure: String = "\(Words.list(nodes, joinedBy: "or")) fails"
        // Different targets can depend on different nodes, so the failure of one node need not affect all of them.
        return "\(subject) \(count == 1 ? "becomes" : "can become") unknown if \(failure), because \(cause)"
    }
}
