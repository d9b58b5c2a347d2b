/// How many voters may fail, as the leader has last told this node.
public struct ToleranceDocument: Codable, Equatable, Sendable {
    /// Before the quorum is lost.
    public var quorum: Int
    /// Before a target is unknown for which some prober has no results; absent without such targets.
    public var targets: Int?
    /// How many of those the failure of a single node makes unknown.
    public var dependent: Int
    /// Those nodes, ascending.
    public var indispensable: [String]
    /// The voters that do not keep up, ascending. Absent under a leader before 0.5.0.
    public var lagging: [String]?
    /// The pairs of voters that cannot reach each other, ascending. Absent under a leader before 0.5.0.
    public var brokenLinks: [[String]]?

    /// The keys as written.
    enum CodingKeys: String, CodingKey {
        case quorum, targets, dependent, indispensable, lagging
        case brokenLinks = "broken_links"
    }

    public init(quorum: Int, targets: Int? = nil, dependent: Int = 0, indispensable: [String] = []) {
        (self.quorum, self.targets, self.dependent, self.indispensable) = (quorum, targets, dependent, indispensable)
    }
}

extension Words {
    /// Such as `d does not keep up, and b and c cannot reach each other`; nil without any fault.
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

    /// Such as `3 targets depend on one node: a or b`; nil when none does. Both causes may concern the same targets.
    var dependence: String? {
        let counts: [Int] = [targets?.namedProbers?.dependent ?? 0, tolerance?.dependent ?? 0].filter { $0 > 0 }
        guard let most = counts.max() else { return nil }
        let subject: String =
            (counts.count > 1 ? "at least " : "") + (most == 1 ? "1 target depends" : "\(Words.number(most)) targets depend")
        let cause: String = tolerance?.dependent ?? 0 > 0 ? ", because another prober has no results" : ""
        return "\(subject) on one node: \(Words.list(indispensable, joinedBy: "or"))\(cause)"
    }
}
