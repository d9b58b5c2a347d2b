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
    /// The voters that do not keep up with the leader, sorted by name. Absent if the leader is older than 0.5.0.
    public var lagging: [String]?
    /// The pairs of voters that cannot reach each other, sorted by name. Absent if the leader is older than 0.5.0.
    public var brokenLinks: [[String]]?

    enum CodingKeys: String, CodingKey {
        case quorum, targets, dependent, indispensable, lagging
        case brokenLinks = "broken_links"
    }

    public init(quorum: Int, targets: Int? = nil, dependent: Int = 0, indispensable: [String] = []) {
        (self.quorum, self.targets, self.dependent, self.indispensable) = (quorum, targets, dependent, indispensable)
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

    /// Describes the targets that depend on a single node, such as `3 targets depend on one node: a or b`. Nil if there are none. A target
    /// can depend on one node because of its label `quorum_probers`, or because another prober has no results. Both can apply to the same
    /// target, so the text gives the larger of the two counts and not their sum.
    var dependence: String? {
        let counts: [Int] = [targets?.namedProbers?.dependent ?? 0, tolerance?.dependent ?? 0].filter { $0 > 0 }
        guard let most = counts.max() else { return nil }
        let subject: String =
            (counts.count > 1 ? "at least " : "") + (most == 1 ? "1 target depends" : "\(Words.number(most)) targets depend")
        let cause: String = tolerance?.dependent ?? 0 > 0 ? ", because another prober has no results" : ""
        return "\(subject) on one node: \(Words.list(indispensable, joinedBy: "or"))\(cause)"
    }
}
