import ArgumentParser
import CProcessStart
import Glibc
import OperatorCommands
import Redaction

/// The program: arguments to commands, errors to exit statuses, nothing else.
@main
enum Main {
    static func main() async {
        // A reader that goes away is an error of that write, not the end of the process.
        _ = signal(SIGPIPE, SIG_IGN)
        do {
            let arguments = CommandRouting.withCommand(Array(arguments.dropFirst()))
            if let problem = CommandRouting.unknownCommand(in: arguments, of: QuorumExporter.self) {
                StandardError.write(Redaction.message(problem, about: arguments))
                exit(CommandRouting.usageExitStatus)
            }
            try await run(QuorumExporter.parseAsRoot(arguments))
        } catch {
            leave(error, CommandRouting.explained(QuorumExporter.fullMessage(for: error)))
        }
    }

    private static func run(_ parsed: any ParsableCommand) async {
        var command = parsed
        do {
            if var asynchronous = command as? any AsyncParsableCommand {
                try await asynchronous.run()
            } else {
                try command.run()
            }
        } catch {
            // The command is unknown by now, so the usage would be the whole program's.
            leave(error, "Error: " + QuorumExporter.message(for: error))
        }
    }

    /// The program's name and its arguments. Swift's own `CommandLine.arguments` is empty where /proc is not mounted, for example in a
    /// plain chroot, and `--version` would start a node.
    private static var arguments: [String] {
        (0..<process_argument_count()).map { unsafe String(cString: process_argument($0)) }
    }

    /// Usage errors end with 2, as all mistakes of a start do, and not with 64.
    private static func leave(_ error: any Error, _ text: String) -> Never {
        let code = QuorumExporter.exitCode(for: error)
        guard !code.isSuccess, !(error is ExitCode) else { QuorumExporter.exit(withError: error) }
        StandardError.write(Redaction.message(text, about: arguments))
        exit(code == .validationFailure ? CommandRouting.usageExitStatus : code.rawValue)
    }
}
