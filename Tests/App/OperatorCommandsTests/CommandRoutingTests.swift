import CommandParsing
import Testing

@testable import OperatorCommands

@Suite struct CommandRoutingTests {
    @Test(arguments: [
        ([], ["serve"]), (["--cluster.name", "demo"], ["serve", "--cluster.name", "demo"]), (["demo"], ["demo"]),
        (["--help"], ["--help"]), (["--version"], ["--version"]), (["-x"], ["serve", "-x"]), (["-h"], ["-h"]),
        (["help", "serve"], ["help", "serve"]),
    ])
    func `without a command it serves`(arguments: [String], routed: [String]) {
        #expect(CommandRouting.withCommand(arguments) == routed)
    }

    /// A program with some of the real commands.
    private struct Program: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "program",
            subcommands: [
                MembersCommand.self, TransferLeadershipCommand.self, CertificatesCommand.self, StatusCommand.self, MaintenanceCommand.self,
                Serve.self, CheckConfig.self, Hidden.self,
            ], synonyms: CommandRouting.synonyms)
    }

    private struct Serve: ParsableCommand {}
    private struct CheckConfig: ParsableCommand {}
    private struct Hidden: ParsableCommand { static let configuration = CommandConfiguration(shouldDisplay: false) }

    @Test(arguments: [
        "members del": "members remove", "members delete": "members remove", "members ls": "members list", "members get": "members list",
        "maintenance start": "maintenance on", "maintenance enable": "maintenance on", "maintenance stop": "maintenance off",
        "maintenance disable": "maintenance off", "start": "serve", "run": "serve", "validate": "check-config",
        "certificates init": "certificates create-authority",
    ])
    func `other programs' words lead to ours`(typed: String, meant: String) {
        let found = errorText(typed.split(separator: " ").map { String($0) })
        #expect(found?.contains("; did you mean 'program \(meant)'?\n") == true, "\(found ?? "nothing")")
    }

    @Test(arguments: [
        (["members", "rm", "c"], "'rm' is not a command of 'program members'; did you mean 'program members remove c'?"),
        (["member", "list"], "'member' is not a command of 'program'; did you mean 'program members list'?"),
        (["transfer"], "'transfer' is not a command of 'program'; did you mean 'program transfer-leadership'?"),
        (["certificates", "new", "a"], "'new' is not a command of 'program certificates'; did you mean 'program certificates issue a'?"),
        (["version"], "'version' is not a command of 'program'; did you mean 'program --version'?"),
        (["members", "b"], "'b' is not a command of 'program members'\nCommands: list, can-stop, add, promote, demote, remove, replace"),
        (["members", "re"], "'re' is not a command of 'program members'\nCommands: list, can-stop, add, promote, demote, remove, replace"),
        (
            ["hidde"],
            "'hidde' is not a command of 'program'\n"
                + "Commands: members, transfer-leadership, certificates, status, maintenance, serve, check-config"
        ),
        (
            ["members", "xyzzy"],
            "'xyzzy' is not a command of 'program members'\nCommands: list, can-stop, add, promote, demote, remove, replace"
        ),
    ])
    func `an unknown command is told, with the one that was meant`(arguments: [String], text: String) {
        let found = errorText(arguments)
        #expect(found?.hasPrefix("Error: " + text) == true, "\(found ?? "nothing")")
    }

    @Test(arguments: [[], ["members"], ["members", "remove", "rm"], ["help", "members"], ["--help"], ["members", "--u"]])
    func `arguments, options and requests for help are no unknown commands`(arguments: [String]) {
        #expect(errorText(arguments)?.contains("is not a command") != true)
    }

    private func errorText(_ arguments: [String]) -> String? {
        do { _ = try Program.parseAsRoot(arguments) } catch { return error.standardError }
        return nil
    }
}
