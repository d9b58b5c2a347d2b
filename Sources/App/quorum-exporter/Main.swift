import CProcessStart
import CommandParsing
import Diagnostics
import Glibc
import OperatorCommands

/// The entry point, which only turns arguments into commands, and errors into exit statuses.
@main
enum Main {
    static func main() async {
        // A write to a closed pipe should fail with an error, instead of terminating the process.
        _ = signal(SIGPIPE, SIG_IGN)
        do {
            try await run(QuorumExporter.parseAsRoot(CommandRouting.withCommand(Array(arguments.dropFirst()))))
        } catch {
            let end: CommandExit = CommandExit(error)
            if let text = end.standardOutput { print(text) }
            if let text = end.standardError { StandardError.write(Redaction.message(text, about: arguments)) }
            exit(end.status)
        }
    }

    /// Runs the command off the main thread, which then stays free to receive signals.
    @concurrent private static func run(_ command: any ParsableCommand) async throws { try await command.execute() }

    /// The program's name and its arguments. Swift's own `CommandLine.arguments` is empty where /proc is not mounted, for example in a
    /// plain chroot, and `--version` would start a node.
    private static var arguments: [String] {
        (0..<process_argument_count()).map { unsafe String(cString: process_argument($0)) }
    }
}
