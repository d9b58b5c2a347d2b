import CommandParsing
import DemoCluster
import ExporterNode
import OperatorCommands

/// The root command, which lists the subcommands.
struct QuorumExporter: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "quorum-exporter",
        abstract: "Uptime monitoring for Prometheus: nodes probe your servers and agree on which are down.",
        discussion: "Without a command it runs a node, as 'serve' does. 'quorum-exporter serve --help' lists the options.",
        version: BuildInfo.version,
        subcommands: [
            Serve.self, InitCommand.self, DemoCommand.self, StatusCommand.self, EventsCommand.self, MembersCommand.self, WatchCommand.self,
            MaintenanceCommand.self, NoticeCommand.self, AlertsCommand.self, TransferLeadershipCommand.self, BackupCommand.self,
            RecoverCommand.self, CertificatesCommand.self, CheckConfig.self, Probe.self, DemoNode.self, DemoServersCommand.self,
        ], synonyms: CommandRouting.synonyms)
}
