import ClusterHealth
import StatusDocuments

/// The kinds of finding. The raw values are the values of the label `kind`. Findings of the same level are shown in the order of these
/// cases.
public enum FindingKind: String, CaseIterable, Sendable {
    case linkBroken = "link_broken"
    case addressStale = "address_stale"
    case memberUnknown = "member_unknown"
    case memberFlapping = "member_flapping"
    case memberBehind = "member_behind"
    case memberDegraded = "member_degraded"
    case nodeNotReady = "node_not_ready"
    case noTolerance = "no_failure_tolerance"
    case twoVoters = "two_voters"
    case replicaDiverged = "replica_diverged"
    case historyReplaced = "history_replaced"
    case diskLow = "disk_low"
    case memoryLow = "memory_low"
    case clockDiffers = "clock_differs"
    case recordFailing = "record_failing"
    case responseTimesFailing = "response_times_failing"
    case responseTimesDamaged = "response_times_damaged"
    case proberImpaired = "prober_impaired"
    case proberNotReady = "prober_not_ready"
    case resolverFailing = "resolver_failing"
    case ipv6Lost = "ipv6_lost"
    case mysqlBlocked = "mysql_blocked"
    case mysqlAccountMissing = "mysql_account_missing"
    case proberUnknown = "prober_unknown"
    case labelsWaiting = "labels_waiting"
    case alertmanagerFailing = "alertmanager_failing"
    case alertsUnconfirmed = "alerts_unconfirmed"
    case alertmanagerPeers = "alertmanager_peers"
    case outagesInhibited = "outages_inhibited"
    case alertSettingsDiffer = "alert_settings_differ"
    case sourceStale = "source_stale"
    case listRefused = "list_refused"
    case listHeld = "list_held"
    case certificateExpiring = "certificate_expiring"
    case webCertificateExpiring = "web_certificate_expiring"
    case certificateUnwatched = "certificate_unwatched"
    case alertmanagersDiffer = "alertmanagers_differ"
    case passwordMissing = "password_missing"
    case filesOutdated = "files_outdated"
    case moduleFileRefused = "module_file_refused"
    case modulesDiffer = "modules_differ"
    case maintenanceFileRefused = "maintenance_file_refused"
    case maintenanceFilesDiffer = "maintenance_files_differ"
    case securityFileRefused = "security_file_refused"
    case reloadFailed = "reload_failed"
    case fileUnreadable = "file_unreadable"
    case mountStale = "mount_stale"
    case targetsUnknown = "targets_unknown"
    case entryIgnored = "entry_ignored"
    case labelIgnored = "label_ignored"
    case secretPublished = "secret_published"
    case importIncomplete = "import_incomplete"
    case windowIgnored = "window_ignored"
    case planWithoutTarget = "plan_without_target"
    case listDiffers = "list_differs"
    case listSuperseded = "list_superseded"
    case connectionTableSmall = "connection_table_small"
    case advice
}

extension Finding {
    /// The finding's texts, times and alert, by its kind. `make docs` writes the rule of each kind that has an alert of its own
    /// into `rules/quorum.rules.yml`.
    public var row: FindingRow {
        switch kind {
        // Members
        case .linkBroken:
            FindingRow(
                scope: .link, title: "The voters \(Words.list(names)) cannot reach each other.", advice: Words.connectionAdvice,
                settlingSeconds: 15, holdSeconds: 120, lingeringSeconds: 30)
        case .addressStale:
            FindingRow(
                scope: .member, title: "The stored address of \(subject) does not work\(names.first.map { ": \($0)" } ?? "").",
                advice: "Members that restart together may not find each other. Make the name resolve on all nodes, or give the machine "
                    + "that IP address again. With TLS between the members, you can instead restart that member with its new address in "
                    + "--cluster.advertise-address.",
                settlingSeconds: 15, lingeringSeconds: 60)
        case .memberUnknown:
            FindingRow(
                scope: .member, title: "No report has ever come from \(subject).",
                advice: "Check that the node runs, with the cluster's name and the others' addresses.", alert: "QuorumMemberStatusUnknown",
                settlingSeconds: 30)
        case .memberFlapping:
            FindingRow(
                scope: .member, title: "The state of \(subject) is flapping.",
                advice: "Does the process exit again and again, or does the network lose packets?", alert: "QuorumMemberFlapping",
                holdSeconds: 60, lingeringSeconds: 30)
        case .memberBehind:
            FindingRow(
                scope: .member, title: "The log of \(subject) is more than a minute behind.",
                advice: "Check the disk, and then the connection to the leader.", alert: "QuorumMemberBehind", settlingSeconds: 15,
                holdSeconds: 180, lingeringSeconds: 120, explainedBy: [.linkBroken, .memberUnknown])
        case .memberDegraded:
            FindingRow(
                scope: .member, title: "The disk of \(subject) is slow or hangs, or the store was deleted.",
                advice: "The node's log says which. Read it before you restart the node.", alert: "QuorumMemberDegraded",
                settlingSeconds: 15, explainedBy: [.memberBehind])
        case .nodeNotReady:
            FindingRow(
                scope: .member, title: "The replica of \(subject) has not caught up with the cluster.", inquiry: askThere,
                alert: "QuorumNodeNotReady", settlingSeconds: 60, explainedBy: [.linkBroken, .memberBehind, .memberDegraded])
        case .noTolerance:
            FindingRow(
                scope: .cluster, title: "The failure tolerance is 0, although no voter is down.",
                advice: "Repair the voter that does not keep up before you restart another.", alert: "QuorumNoSpare", settlingSeconds: 60,
                lingeringSeconds: 60, explainedBy: [.linkBroken, .memberUnknown, .memberBehind, .memberDegraded, .nodeNotReady])
        case .twoVoters:
            // A cluster that grows, or replaces a member, has two voters for a while. Unlike a hold, no flag shortens the settling time.
            FindingRow(
                scope: .cluster, title: "There are only two voters, so the quorum is lost if either fails.", advice: thirdVoterAdvice,
                settlingSeconds: 300)
        case .historyReplaced:
            FindingRow(
                scope: .member, title: "Committed changes that \(subject) had were lost within the last day, because stores went back.",
                advice: "Check the targets and the maintenance. The node's log names a backup of the lost state.", holdSeconds: 0)
        case .replicaDiverged:
            FindingRow(
                scope: .member, title: "The replica of \(subject) has diverged within the last day.",
                advice: "Check the machine's memory and disk, and keep the node's log.", alert: "QuorumReplicaDiverged", holdSeconds: 0)

        // Machines
        case .diskLow:
            FindingRow(
                scope: .member, title: "The disk with the store of \(subject) is almost \(names.isEmpty ? "full" : "out of inodes").",
                advice: "Make room, because a node that cannot write exits.", holdSeconds: 60, lingeringSeconds: 60, outlastsMember: true)
        case .memoryLow:
            FindingRow(
                scope: .member, title: "The \(names.first ?? "machine") of \(subject) has been short of memory for ten minutes.",
                advice: "Free some memory, because the kernel may kill the node.", settlingSeconds: 600, lingeringSeconds: 60)
        case .clockDiffers:
            FindingRow(
                scope: .member, title: "The clock of \(subject) is over a minute from those of most other members.",
                advice: "Synchronise the clocks, because planned maintenance needs a majority of them to agree.", settlingSeconds: 30,
                lingeringSeconds: 120)
        case .recordFailing:
            FindingRow(
                scope: .member, title: "The record of events on \(subject) is not written.",
                advice: "The monitoring is not affected. Make room, or delete a damaged events.sqlite.",
                inquiry: "The node's log has the cause.", lingeringSeconds: 30, explainedBy: [.diskLow])
        case .responseTimesFailing:
            FindingRow(
                scope: .member, title: "The response times of \(subject) are not stored.",
                advice: "The monitoring is not affected. Make room on its disk, or check response-times.sqlite.",
                inquiry: "The node's log has the cause.", lingeringSeconds: 30, explainedBy: [.diskLow])
        case .responseTimesDamaged:
            FindingRow(
                scope: .member, title: "The earlier response times of \(subject) are lost, because their file was damaged.",
                advice: "The monitoring is not affected. Check its disk, and delete response-times.sqlite.damaged.",
                lingeringSeconds: 30)
        case .certificateExpiring:
            FindingRow(
                scope: .member, title: "A certificate of \(subject) \(names.isEmpty ? "expires soon" : "has expired").",
                advice: SetupDocument.renewal, alert: "QuorumCertificateEnds", outlastsMember: true
            )
        case .webCertificateExpiring:
            FindingRow(
                scope: .member, title: "The web certificate of \(subject) \(names.isEmpty ? "expires soon" : "has expired").",
                advice: "Renew it, because browsers and Prometheus refuse an expired one.", alert: "QuorumWebCertificateEnds",
                holdSeconds: 600)
        case .certificateUnwatched:
            FindingRow(scope: .member, title: "The expiry of a certificate of \(subject) cannot be watched.", inquiry: askThere)
        case .passwordMissing:
            FindingRow(
                scope: .member, title: "The web port of \(subject) has no password.",
                advice: "That of the other members has one. " + Self.regenerate, holdSeconds: 3_600)
        case .filesOutdated:
            FindingRow(
                scope: .member, title: "The generated files of \(subject) are outdated.", advice: "Run \(SetupDocument.update).", alert: nil
            )

        // Probers
        case .proberImpaired:
            FindingRow(
                scope: .member, title: "Prober \(subject) is \(names.first ?? "impaired").",
                advice: "If one more prober fails, there may be no data about the targets.", alert: "QuorumProberImpaired",
                holdSeconds: 120, explainedBy: [.linkBroken])
        case .proberNotReady:
            FindingRow(
                scope: .member, title: "The other probers decide without \(subject).",
                advice: "Such a prober reaches almost no targets, or lacks the CPU for its probes.", alert: "QuorumPlaceUnfit",
                settlingSeconds: 120, holdSeconds: 900, explainedBy: [.proberImpaired, .resolverFailing])
        case .resolverFailing:
            FindingRow(
                scope: .cluster, title: "The DNS resolver of \(Words.list(names)) fails.",
                advice: "Targets are probed at their last known addresses, and those without one are unknown.",
                alert: "QuorumResolverFailing", settlingSeconds: 30, lingeringSeconds: 30)
        case .ipv6Lost:
            FindingRow(
                scope: .cluster, title: "The targets no longer respond to \(Words.list(names)) over IPv6.",
                advice: "They work over IPv4. Check the IPv6 uplink of these probers, and any network that the targets share.",
                settlingSeconds: 60, lingeringSeconds: 60)
        case .mysqlBlocked:
            FindingRow(
                scope: .cluster, title: "The address of a prober is blocked by MySQL on \(someTargets).",
                advice: "All clients at that address are refused. On the server, run 'mysqladmin flush-hosts'.",
                holdSeconds: 60, lingeringSeconds: 60)
        case .mysqlAccountMissing:
            FindingRow(
                scope: .cluster, title: "The account quorum_probe is missing or refused on \(someTargets).",
                advice: "The server may log each probe, and is not shown down when it is full or in offline mode. With the plugin "
                    + "connection_control, the target is often unknown. For each prober's IP ADDRESS, run there: "
                    + "CREATE USER quorum_probe@'ADDRESS' PASSWORD EXPIRE NEVER;", lingeringSeconds: 60)
        case .connectionTableSmall:
            FindingRow(
                scope: .member, level: .notice,
                title: "The probes of \(subject) end with TCP resets, because the machine's connection table is small.",
                advice: "An outage could still fill the table. On the host, run 'sysctl -w net.netfilter.nf_conntrack_max="
                    + "\(names.first ?? "1048576")'.", alert: nil)
        case .targetsUnknown:
            FindingRow(
                scope: .cause, title: "\(Words.number(count)) \(count == 1 ? "target stays" : "targets stay") unknown: \(cause.words).",
                advice: "A failure of \(someTargets) is not noticed." + (cause.remedy.map { " " + $0 } ?? ""),
                inquiry: "'quorum-exporter watch list --state unknown' has the error.", settlingSeconds: 30, lingeringSeconds: 30,
                explainedBy: cause.explainedBy, isAboutFiles: cause == .module)

        // Alertmanagers
        case .alertmanagerFailing:
            FindingRow(
                scope: .alertmanager, title: "Alerts from \(Words.list(names)) fail at Alertmanager \(subject).", inquiry: askFirstName,
                alert: "QuorumAlertmanagerFailing", lingeringSeconds: 30)
        case .alertsUnconfirmed:
            FindingRow(
                scope: .alertmanager, title: "Not all alerts from \(Words.list(names)) are confirmed by \(subject).", inquiry: askFirstName,
                alert: "QuorumAlertsUnconfirmed", lingeringSeconds: 30, explainedBy: [.alertmanagerFailing])
        case .alertmanagerPeers:
            FindingRow(
                scope: .cluster, title: "The Alertmanagers do not reach each other, so they may repeat notifications.",
                advice: "If 'init' set them up and an IP address has changed, run each machine's 'install' again. "
                    + "With Docker, correct ADDRESS in setup/NAME/.env, and run the upgrade in docs/docker.md.", inquiry: askFirstName,
                holdSeconds: 900, lingeringSeconds: 120, explainedBy: [.alertmanagerFailing, .linkBroken])
        case .outagesInhibited:
            FindingRow(
                scope: .cluster, title: "An inhibit rule of Alertmanager lets one dead target mute the outages of others.",
                advice: "Add `member` to the rule's list `equal`.", inquiry: askFirstName,
                lingeringSeconds: 120)
        case .alertSettingsDiffer:
            FindingRow(
                scope: .cluster, title: "The leader sends no alerts, or its alert settings differ from those of \(Words.list(names)).",
                advice: "All nodes need the same --alert flags, and must reach the Alertmanagers.", alert: "QuorumAlertSettingsDiffer",
                holdSeconds: 900, lingeringSeconds: 60, explainedBy: [.alertmanagerFailing])
        case .alertmanagersDiffer:
            FindingRow(
                scope: .alertmanager, title: "The Alertmanager configuration of \(names.first ?? subject) differs.",
                advice: "Pages may go to different receivers. " + Self.regenerate, holdSeconds: 3_600, lingeringSeconds: 120)

        // Files that are refused, or differ
        case .listRefused: refusal(of: "The target list", alert: "QuorumWatchListRefused", explainedBy: [])
        case .moduleFileRefused: refusal(of: "The module file", alert: "QuorumModuleFileRefused")
        case .maintenanceFileRefused: refusal(of: "The maintenance file", alert: "QuorumMaintenanceFileRefused")
        case .securityFileRefused:
            FindingRow(
                scope: .member, level: .error, title: "A certificate or the web configuration of \(subject) is refused.",
                advice: "The node would not start with it.", inquiry: askThere, explainedBy: [.reloadFailed])
        case .reloadFailed:
            FindingRow(
                scope: .member, title: "The last reload of \(subject) has failed.",
                advice: "The node's log has the error. Correct it, and reload again.", alert: "QuorumReloadFailed", holdSeconds: 60)
        case .fileUnreadable:
            FindingRow(
                scope: .member, level: .error, title: "A disk with files of \(subject) does not respond.",
                advice: "Changes of these files take no effect.", inquiry: askThere, explainedBy: [.memberDegraded, .memberBehind])
        case .mountStale:
            FindingRow(
                scope: .member, title: "A mounted file of \(subject) was replaced, so its changes take no effect.",
                advice: "Mount the file's directory instead of the file, and create the container again.", inquiry: askThere)
        case .modulesDiffer:
            difference(of: "probe modules", flag: "--probe.config-file", alert: "QuorumModulesDiffer", explainedBy: .moduleFileRefused)
        case .maintenanceFilesDiffer:
            difference(
                of: "maintenance windows", flag: "--maintenance.file", alert: "QuorumMaintenanceFilesDiffer",
                explainedBy: .maintenanceFileRefused)
        case .listHeld:
            FindingRow(
                scope: .member, title: "The target list of \(subject) is held.",
                inquiry: "It is no edit of the active list. \(concernedTargets)On \(subject): "
                    + HeldListDocument.remedies(isReadOnly: names.first == HeldList.readOnlyMark),
                alert: "QuorumWatchListHeld", isAboutFiles: true)
        case .listDiffers:
            FindingRow(
                scope: .member, title: "The target list of \(subject) differs from the active one.",
                advice: "Bring the files up to date, or make them the active list with 'quorum-exporter watch apply FILE'.",
                inquiry: concernedTargets + askThere, alert: "QuorumWatchListDiffers", settlingSeconds: 60, holdSeconds: 3_600,
                explainedBy: [.fileUnreadable])
        case .listSuperseded:
            FindingRow(
                scope: .member, level: .notice, title: "The target list of \(subject) is superseded by 'watch apply'.",
                advice: "Before you edit the file, update it with 'quorum-exporter watch export --output FILE'.", alert: nil,
                settlingSeconds: 60)

        // Settings that do not have the effect that the user asked for
        case .sourceStale:
            FindingRow(
                scope: .source, title: "The target source \(subject) is stale.",
                inquiry: "New targets are not probed. 'quorum-exporter status' names the cause.", alert: "QuorumTargetSourceStale")
        case .importIncomplete:
            FindingRow(
                scope: .source, title: "Some targets or labels of \(subject) are not imported.", inquiry: askFirstName,
                explainedBy: [.sourceStale, .moduleFileRefused])
        case .entryIgnored:
            FindingRow(
                scope: .member, title: "\(count == 1 ? "An entry" : "Entries") in the target list of \(subject) \(have) no effect.",
                inquiry: askThere, explainedBy: [.listRefused, .listHeld], isAboutFiles: true)
        case .labelIgnored:
            FindingRow(
                scope: .cluster, title: "A label of \(someTargets) has no effect.", inquiry: "'quorum-exporter status' names the label.",
                isAboutFiles: true)
        case .secretPublished:
            FindingRow(
                scope: .cluster, title: "The metrics show a secret in the name or a label of \(someTargets).",
                advice: "The next change of the target list masks it, which renames the target. Replace the secret. If it is harmless, "
                    + "keep the name with the label member.")
        case .proberUnknown:
            FindingRow(
                scope: .cluster,
                title: "The label quorum_probers names \(Words.list(names.map(Words.shortened))), which "
                    + (names.count == 1 ? "is no voter." : "are no voters."),
                inquiry: "Such a name counts as an absent prober.", holdSeconds: 900, isAboutFiles: true)
        case .windowIgnored:
            FindingRow(
                scope: .cluster, title: "A maintenance window has no effect.", inquiry: askFirstName, holdSeconds: 900, isAboutFiles: true)
        case .planWithoutTarget:
            // The usual hold keeps a target that is away for a few polls, or between two edits, from raising the alert.
            FindingRow(
                scope: .cluster, title: "The planned maintenance of \(someTargets) matches no target.",
                advice: "Plan the work again for the present target. Cancel a plan with 'quorum-exporter maintenance off --planned "
                    + "NAME', or a plan by labels with 'maintenance off --label'.",
                inquiry: "The plan matches no target.", postedFrom: FeatureLevel.lineage, lingeringSeconds: 60)
        case .labelsWaiting:
            FindingRow(
                scope: .cluster, title: "Labels such as \(Words.list(names)) have no effect yet.",
                advice: "They take effect once the cluster has a leader.", alert: nil)
        case .advice: FindingRow(scope: .member, level: .advice, title: "Something may not be meant as it is written.", alert: nil)
        }
    }

    private static let regenerate: String = "If 'init' wrote the files, run \(SetupDocument.update)."

    private var askThere: String { "'quorum-exporter status' on \(subject) has the details." }
    private var askFirstName: String { "'quorum-exporter status' on \(names.first ?? "each node") has the details." }
    private var have: String { count == 1 ? "has" : "have" }
    private var cause: UnknownCause { UnknownCause(rawValue: subject) ?? .other }

    /// How to get a third voter. `names` are the learners.
    private var thirdVoterAdvice: String {
        guard let first = names.first else {
            return "Start a third node with --cluster.join. If it already runs, 'quorum-exporter status' there says why it has not joined."
        }
        let learners: String = names.count == 1 ? "The learner \(first) has" : "The learners \(Words.list(names)) have"
        return "\(learners) no vote. Run 'quorum-exporter members promote \(first)'."
    }

    private var someTargets: String { names.isEmpty ? "a target" : Self.someTargets(Array(names.prefix(3)), of: count) }

    private func refusal(of file: String, alert: String, explainedBy: [FindingKind] = [.reloadFailed]) -> FindingRow {
        FindingRow(
            scope: .member, level: .error, title: "\(file) of \(subject) is refused.",
            inquiry: "The last good content stays active. " + askThere, alert: alert, explainedBy: explainedBy, isAboutFiles: true)
    }

    /// The row for a file that differs between members. The first of `names` is the member that made the comparison.
    private func difference(of content: String, flag: String, alert: String, explainedBy: FindingKind) -> FindingRow {
        FindingRow(
            scope: .cluster, title: "The \(content) of \(names.first ?? "") differ from those of \(Words.list(Array(names.dropFirst()))).",
            advice: "All nodes need the same \(flag).", alert: alert, holdSeconds: 900, lingeringSeconds: 120, explainedBy: [explainedBy])
    }
}
