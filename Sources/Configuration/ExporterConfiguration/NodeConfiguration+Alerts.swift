import Alerting
public import ClusterHealth
import Diagnostics
import DocumentFiles

extension NodeConfiguration {
    public var holds: PageHolds {
        PageHolds(usual: alerts.hold, stopped: alerts.stoppedHold, interval: max(watch.interval, watch.urlInterval ?? .zero))
    }

    /// The Alertmanagers to which the cluster posts, and what it posts.
    public struct Alerts: Equatable, Sendable {
        /// The Alertmanagers' URLs, without credentials or a final slash, all different. Empty when this node sends nothing.
        public let alertmanagers: [String]
        public let reloadsOnReturn: Bool
        /// The path of a file in Prometheus's HTTP client format.
        public let clientFile: String?
        public let hold: Duration
        let stoppedHold: Duration
        /// The labels that `--alert.label` adds to all alerts. Their names are unique.
        public let labels: [Target.Label]
        public let sendsWarnings: Bool

        /// A description of these settings for `check-config` and the log; nil when this node sends nothing.
        public var summary: String? {
            let fixed: String = labels.isEmpty ? "no fixed labels" : labels.map { "\($0.name)=\"\($0.value)\"" }.joined(separator: " ")
            let what: String = sendsWarnings ? "alerts and warnings" : "alerts"
            return alertmanagers.isEmpty ? nil : "posts \(what) to \(alertmanagers.joined(separator: ", ")), with \(fixed)"
        }

        static func read(_ reader: inout SettingsReader) -> Alerts? {
            let alertmanagers: [String] = reader.servers(of: OptionTable.alertmanager, without: ["/api/v2/alerts", "/api/v1/alerts"])
            let isOn: Bool = reader.isGiven(OptionTable.alertmanager)
            let needed: String = "only with --alert.alertmanager"
            let file: String? = reader.value(of: OptionTable.alertmanagerConfigFile).map { given in
                if !isOn { reader.note(given.place, given.value, "has no effect", allowed: needed) }
                return given.value
            }
            let reloads: Located<Bool>? = reader.value(of: OptionTable.alertReloadOnReturn)
            if let reloads, reloads.value, !isOn { reader.note(reloads.place, "true", "has no effect", allowed: needed) }
            var labels: [Target.Label] = []
            for given in reader.values(of: OptionTable.alertLabel) ?? [] {
                if !isOn { reader.note(given.place, given.value.name, "has no effect", allowed: needed) }
                if labels.contains(where: { $0.name == given.value.name }) {
                    reader.note(given.place, given.value.name, "is given twice", allowed: "one value for each label")
                }
                if given.value.value.contains(/[\s;][a-zA-Z_]\w*=/) {
                    reader.warnings.append(
                        given.place.remark(
                            "the value of \(given.value.name) is \(ErrorText.quoted(given.value.value)); "
                                + "separate several labels with commas, as in job=quorum,cluster=east", as: .advice))
                }
                labels.append(given.value)
            }
            let warnings: Located<Bool>? = reader.value(of: OptionTable.alertWarnings)
            if let warnings, warnings.value, reader.isGiven(OptionTable.alertWarnings), !isOn {
                reader.note(warnings.place, "true", "has no effect", allowed: needed)
            }
            let stopped: Located<Duration>? = reader.value(of: OptionTable.alertStoppedFor)
            guard let hold = reader.value(of: OptionTable.alertFor), let stopped, let warnings else { return nil }
            return Alerts(
                alertmanagers: alertmanagers, reloadsOnReturn: reloads?.value ?? false, clientFile: file, hold: hold.value,
                stoppedHold: stopped.value, labels: labels, sendsWarnings: warnings.value)
        }
    }
}

extension OptionTable {
    static let alerts: [OptionDescription] = [
        alertmanager.description, alertmanagerConfigFile.description, alertFor.description, alertStoppedFor.description,
        alertLabel.description, alertWarnings.description, alertReloadOnReturn.description,
    ]

    fileprivate static let alertmanager: ConfigurationOption<String> = ConfigurationOption(
        "alert.alertmanager", "URL", .repeatable, help: "Alertmanager to which the cluster posts its alerts. List every peer.",
        parse: ValueParsers.serverURL(credentialsIn: "--alert.alertmanager-config-file"))
    fileprivate static let alertmanagerConfigFile: ConfigurationOption<String> = ConfigurationOption(
        "alert.alertmanager-config-file", "FILE",
        help: "File with TLS and authentication for the Alertmanagers, in Prometheus's HTTP client format.", parse: ValueParsers.path)
    fileprivate static let alertFor: ConfigurationOption<Duration> = ConfigurationOption(
        "alert.for", "DURATION", default: "30s",
        help: "How long a target or a member is down before its alert fires. "
            + "A target can have its own value in the label `quorum_alert_for`.",
        parse: ValueParsers.duration(.zero, OwnHolds.longest))
    fileprivate static let alertStoppedFor: ConfigurationOption<Duration> = ConfigurationOption(
        "alert.stopped-for", "DURATION", default: "0s",
        help: "Replaces `--alert.for` for a member that was shut down cleanly, as for a reboot. It applies only if it is longer.",
        parse: ValueParsers.duration(.zero, .seconds(86_400)))
    fileprivate static let alertLabel: ConfigurationOption<Target.Label> = ConfigurationOption(
        "alert.label", "NAME=VALUE", .repeatable,
        help: "Label of all alerts, such as the `job` and `cluster` that Prometheus gives the nodes.",
        parse: label)
    fileprivate static let alertWarnings: ConfigurationOption<Bool> = ConfigurationOption(
        "alert.warnings", "", .boolean, default: "true",
        help: "Also posts the warnings of targets, and the findings about the monitoring itself.", parse: ValueParsers.boolean)
    fileprivate static let alertReloadOnReturn: ConfigurationOption<Bool> = ConfigurationOption(
        "alert.reload-on-return", "", .boolean, default: "false",
        help: "Reloads an Alertmanager that was unreachable for 15 s or more, to cancel its outdated notifications.",
        parse: ValueParsers.boolean)

    private static func label(_ text: String) throws(ValueProblem) -> Target.Label {
        guard text.utf8.count <= 256, let match = text.unquoted.wholeMatch(of: /([a-zA-Z_][a-zA-Z0-9_]*)=(\P{Cc}+)/),
            !String(match.2).unquoted.isEmpty
        else {
            throw ValueProblem(
                found: "is not a label",
                allowed: "NAME=VALUE, such as job=quorum: a name of letters, digits and _, no digit first; a value; 256 bytes in all")
        }
        guard !AlertSender.reservedLabels.contains(String(match.1)) else {
            throw ValueProblem(
                found: "is a label that the alerts have themselves",
                allowed: "any name but " + AlertSender.reservedLabels.joined(separator: ", "))
        }
        return Target.Label(name: String(match.1), value: String(match.2).unquoted)
    }
}
