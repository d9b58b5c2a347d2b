import Foundation

/// How a program exits after an error from parsing or running a command.
public struct CommandExit: Error, Equatable {
    /// The exit status: 0 after a request such as `--help`, 1 after a failure, 2 after a usage error, or that of an `ExitCode`.
    public let status: Int32
    /// What was requested, or what went wrong.
    public let message: String
    private var advice: [String] = []

    public init(_ error: any Error) {
        switch error {
        case let exit as CommandExit: self = exit
        case let code as ExitCode: self.init(status: code.status, message: "")
        case let invalid as ValidationError: self = .usage(invalid.description)
        case _ where type(of: error) is NSError.Type: self.init(status: 1, message: error.localizedDescription)
        default: self.init(status: 1, message: (error as? any LocalizedError)?.errorDescription ?? "\(error)")
        }
    }

    private init(status: Int32, message: String) {
        self.status = status
        self.message = message
    }

    static func printing(_ text: String) -> CommandExit { CommandExit(status: 0, message: text) }

    /// Creates the exit for a usage error, with status 2.
    ///
    /// - Parameter advice: lines that follow the message.
    static func usage(_ message: String, advice: [String] = []) -> CommandExit {
        var exit: CommandExit = CommandExit(status: 2, message: message)
        exit.advice = advice
        return exit
    }

    /// What to print on standard output, without the last newline.
    public var standardOutput: String? { status == 0 && !message.isEmpty ? message : nil }

    /// What to print on standard error, without the last newline. It may repeat arguments, and so their secrets.
    public var standardError: String? { status == 0 || message.isEmpty ? nil : (["Error: " + message] + advice).joined(separator: "\n") }
}

/// A usage error that a command has found itself.
public struct ValidationError: Error, CustomStringConvertible {
    public let description: String

    public init(_ description: String) { self.description = description }
}

/// Exits with a status, and prints nothing.
public struct ExitCode: Error, Equatable {
    public static let failure: ExitCode = ExitCode(1)

    let status: Int32

    public init(_ status: Int32) { self.status = status }
}
