/// Problems that a member can have, worst first.
enum Trouble: Int, CaseIterable {
    case down
    case unknown
    case suspect
    case flapping
    /// The member is up, but does not fully work as a prober.
    case isolated, overloaded, notReady
    case degraded
    /// The member is up but lacks much of the log, so it could not take over as leader.
    case behind
    case maintenance

    /// - Returns: nil for a member that is up and has no problem.
    init?(of member: MemberStateDocument, isBehind: Bool) {
        switch member.state {
        case "down": self = .down
        case "suspect": self = .suspect
        case "up" where member.proberTrouble != nil, "degraded" where member.proberTrouble != nil:
            self = member.proberTrouble == "isolated" ? .isolated : member.proberTrouble == "overloaded" ? .overloaded : .notReady
        case "degraded": self = .degraded
        case "maintenance": self = .maintenance
        case "up":
            if member.isFlapping {
                self = .flapping
            } else if isBehind {
                self = .behind
            } else {
                return nil
            }
        default: self = .unknown
        }
    }

    /// The `HeadlineTopic` that identifies this problem, so that a finding does not repeat it. Nil if no kind of finding reports the
    /// problem.
    func topic(of member: String) -> HeadlineTopic? {
        switch self {
        case .unknown: .unknown(member)
        case .flapping: .flapping(member)
        case .isolated, .overloaded, .notReady: .impaired(member)
        case .degraded: .degraded(member)
        case .behind: .behind(member)
        case .down, .suspect, .maintenance: nil
        }
    }

    var level: String {
        switch self {
        case .down: "critical"
        case .unknown, .suspect, .flapping, .isolated, .overloaded, .notReady, .degraded, .behind: "warning"
        case .maintenance: "notice"
        }
    }

    /// The alert whose runbook covers this problem.
    var runbook: String? {
        switch self {
        case .down: "QuorumNodeDown"
        case .unknown: "QuorumMemberStatusUnknown"
        case .flapping: "QuorumMemberFlapping"
        case .isolated, .overloaded, .notReady: "QuorumProberImpaired"
        case .behind: "QuorumMemberBehind"
        case .degraded: "QuorumMemberDegraded"
        case .suspect, .maintenance: nil
        }
    }

    /// The rest of a sentence that begins with "1 of 3 members" or "2 of 3 members".
    func predicate(isPlural: Bool) -> String {
        let be = isPlural ? "are" : "is"
        return switch self {
        case .down: "\(be) down"
        case .unknown: "\(be) in an unknown state"
        case .suspect: "may be down"
        case .flapping: isPlural ? "are flapping" : "is flapping"
        case .isolated: "\(be) isolated from the targets"
        case .overloaded: "\(be) overloaded"
        case .notReady: "\(be) not probing"
        case .degraded: "\(be) degraded"
        case .behind: isPlural ? "lack recent data" : "lacks recent data"
        case .maintenance: "\(be) in maintenance"
        }
    }

    /// Explains one member's problem in a sentence or two. Empty if there is nothing to explain.
    func explanation(of member: MemberStateDocument, others: Int, hasNamedProbers: Bool) -> String {
        switch self {
        case .down: Trouble.explanation(ofDown: member)
        case .unknown: "It has not reported yet."
        case .suspect where member.observersReaching == 0: "No other member reaches it."
        case .suspect: "Only \(member.observersReaching) of \(others) other members reach it."
        case .flapping: "It has gone up and down too often to be trusted yet."
        case .isolated where hasNamedProbers: "Of some targets with the same probers it reaches almost none, so it has no vote on those."
        case .isolated: "It reaches almost no targets, so the others decide without it."
        case .overloaded: "It lacks the CPU or the file descriptors for its probes."
        case .notReady: "It reports no results of its probes. Its log says why."
        case .degraded: Trouble.explanation(ofDegradation: member.sample?.degradedReasons ?? [])
        case .behind: "It is still fetching older log entries, or it has stopped doing so. Check its disk and its link to the leader."
        case .maintenance: member.isUp == false ? "It is down. \(Trouble.explanation(ofDown: member))" : ""
        }
    }

    static func explanation(ofDown member: MemberStateDocument) -> String {
        switch member.downReason {
        case _ where member.respondsAgain == true:
            Words.sentence(CauseRow.ofReturn(isFlapping: member.isFlapping))
                + " It will soon count as up, unless it fails again."
        case "refused": "Its machine responds, the process does not."
        case "closed": "Its connections closed, and it has not come back."
        case "stopped": "It was stopped on purpose. If it was started since, see its log."
        default: "It does not respond: its machine is off or cut off, its process hangs, or the log shows a refusal."
        }
    }

    private static func explanation(ofDegradation reasons: [String]) -> String {
        if reasons.isEmpty { return "" }
        // A member may list `storage` twice, if its disk is slow and its data was also deleted.
        let isStorage = reasons.allSatisfy { $0 == "storage" }
        return isStorage
            ? "Its disk does not finish writing in time, or its data was deleted. Its log says which."
            : "It reports trouble with \(reasons.joined(separator: ", "))."
    }
}
