/// Properties that are read from the command line: those with `@Argument`, `@Option`, `@Flag` or `@OptionGroup`.
public protocol ParsableArguments: Sendable {
    init()

    /// Checks the parsed values. It runs when all properties are set and each `@OptionGroup` has been validated.
    ///
    /// - Throws: `ValidationError` for a usage error.
    func validate() throws
}

extension ParsableArguments {
    public func validate() throws {}
}

/// A program, or one of its commands. A command with subcommands has no properties, and never runs itself.
///
///     struct Greet: ParsableCommand {
///         @Argument(help: "Whom to greet.") var name: String
///         func run() throws { print("Hello, \(name)") }
///     }
///     try await Greet.parseAsRoot(["world"]).execute()
public protocol ParsableCommand: ParsableArguments {
    static var configuration: CommandConfiguration { get }

    func run() throws
}

/// A command whose `run` is asynchronous. Run it through `execute`.
public protocol AsyncParsableCommand: ParsableCommand {
    func run() async throws
}

extension ParsableCommand {
    public static var configuration: CommandConfiguration { CommandConfiguration() }

    public func run() throws { preconditionFailure("\(Self.self) has no synchronous run()") }

    /// Runs a synchronous or asynchronous command. A synchronous command stays on the caller's thread.
    public nonisolated(nonsending) func execute() async throws {
        guard let command = self as? any AsyncParsableCommand else { return try run() }
        try await command.run()
    }

    static var name: String { configuration.commandName ?? "\(Self.self)".hyphenated }
}

extension StringProtocol {
    /// The name in kebab case, such as `base-port` for `basePort` or `BasePort`.
    var hyphenated: String { enumerated().map { ($0 > 0 && $1.isUppercase ? "-" : "") + $1.lowercased() }.joined() }
}
