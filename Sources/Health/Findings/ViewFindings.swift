import ClusterHealth
import RaftCore
public import StatusDocuments

// The findings that follow from the view alone. No member has to report them.

extension ClusterHealthView {
    var evidentFindings: [Finding] { brokenLinks + memberFindings + twoVoters + setupFindings + waitingLabels }

    /// The broken links between voters that no outage or maintenance explains. Such links reduce the failure tolerance.
    private var brokenLinks: [Finding] {
        let voters: [String] = rows.values.filter { $0.role == .voter && !$0.isExcused }.map(\.name)
        var observed: [LinkDocument] = []
        for (observer, report) in links {
            for (member, observation) in report.observations where observation != .noOpinion {
                guard let from = rows[observer]?.name, let to = rows[member]?.name else { continue }
                observed.append(LinkDocument(from: from, to: to, isUp: !observation.isLost))
            }
        }
        // Both directions of a link get the same subject, so `findings(own:)` merges them into one finding.
        return BrokenLink.all(among: observed).map(\.ends).filter { $0.allSatisfy(voters.contains) }
            .map { Finding(.linkBroken, of: $0.joined(separator: ","), names: $0) }
    }

    private var memberFindings: [Finding] {
        var found: [Finding] = []
        for (id, row) in rows where !row.isExcused {
            if row.state == .unknown { found.append(Finding(.memberUnknown, of: row.name)) }
            if row.state == .degraded { found.append(Finding(.memberDegraded, of: row.name)) }
            if row.flapping { found.append(Finding(.memberFlapping, of: row.name)) }
            guard let trouble = targetSet.warnings.probers[id] else { continue }
            let (state, cause): (String, String) =
                switch trouble {
                case .isolated: ("isolated", "It reaches almost no targets, or almost none of a private network")
                case .overloaded: ("overloaded", "It lacks the CPU or the file descriptors for its probes")
                case .notReady: ("not ready", "It reports no results")
                }
            found.append(Finding(.proberImpaired, of: row.name, names: [state], cause: cause))
        }
        return found
    }

    /// The finding names the learners. Those that are up come first, because only they can be promoted.
    private var twoVoters: [Finding] {
        guard rows.values.count(where: { $0.role == .voter }) == 2 else { return [] }
        let learners: [MemberRow] = rows.values.filter { $0.role == .learner }.sorted { $0.name < $1.name }
        return [Finding(.twoVoters, names: (learners.filter { $0.isUp == true } + learners.filter { $0.isUp != true }).map(\.name))]
    }

    private var setupFindings: [Finding] {
        guard let wallTime else { return [] }
        let setup: SetupDocument = SetupDocument(comparing: self, own: nil, now: wallTime)
        var found: [Finding] = rows.values.filter { $0.sample?.setup.isListHeld == true }.map { Finding(.listHeld, of: $0.name) }
        found += (setup.withoutPassword ?? []).map { Finding(.passwordMissing, of: $0) }
        found += (setup.outdatedFiles ?? []).map {
            Finding(.filesOutdated, of: $0.member, cause: "Version \($0.version) wrote them, with Alertmanager's routes and template")
        }
        return found + (setup.expiringCertificates ?? []).map { Finding($0) }
    }

    private var waitingLabels: [Finding] {
        let labels: [String] =
            (targetSet.hasWaitingProbers ? [Target.probersLabel] : []) + (targetSet.hasWaitingChecks ? [Target.Check.status.rawValue] : [])
        return labels.isEmpty ? [] : [Finding(.labelsWaiting, names: labels)]
    }
}

extension Finding {
    /// Creates the finding for an expiring certificate. If the certificate has already expired, the member is put into `names`, which makes
    /// the title say "has expired" instead of "expires soon".
    public init(_ expiring: SetupDocument.Certificate) {
        self.init(
            expiring.certificate == MemberSetup.webCertificate ? .webCertificateExpiring : .certificateExpiring,
            of: expiring.member, names: expiring.isExpired ? [expiring.member] : [], cause: expiring.summary)
    }
}

extension MemberRow {
    /// Whether the member is down or in maintenance, so that `QuorumNodeDown` or the maintenance covers whatever else is wrong with it.
    var isExcused: Bool { isUp == false || state == .maintenance }
}
