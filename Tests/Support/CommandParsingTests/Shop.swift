import CommandParsing

/// A program with each kind of declaration.
struct Shop: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "corner-shop", abstract: "Sells things.", version: "1.2.3",
        subcommands: [Order.self, Stock.self, Staff.self, Relay.self, BackRoom.self])

    struct Order: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Orders one thing.", discussion: "Ways:\n  post: slow\n\nThat is all.")

        @Argument(help: "What to order.") var item: String
        @Argument(help: "Its size.") var size: UInt16?
        @Option(help: ArgumentHelp("The buyer's [own] $words: `any` \\ \"text\".", valueName: "text")) var note: String?
        @Option(help: "Repeatable.") var label: [String] = ["new"]
        @Flag(name: "json", help: "Prints JSON.") var isJSON: Bool = false
        @OptionGroup var limit: Limit

        func validate() throws { if item == "moon" { throw ValidationError("not for sale") } }
    }

    struct Limit: ParsableArguments {
        @Option(help: "The most that it may cost, with the packing, the postage and all taxes.") var maxPrice: Int = 10

        func validate() throws { if maxPrice == 0 { throw ValidationError("nothing is free") } }
    }

    struct Stock: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "The shop's stock.", subcommands: [List.self, Load.self], defaultSubcommand: List.self)
    }

    struct List: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(abstract: "Lists it.")

        @Flag(help: "Also what is sold out.") var all: Bool = false
    }

    struct Load: ParsableCommand {
        @Argument var files: [String]
        @Option(name: "store.path", help: ArgumentHelp("Where to.", valueName: "directory")) var store: String

        func run() throws { throw ExitCode(7) }
    }

    struct Staff: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(subcommands: [List.self])
    }

    struct Relay: ParsableCommand {
        @Argument(passingThrough: [OptionSummary(flag: "--config.file", valueName: "FILE", help: "Settings.")]) var words: [String]
    }

    struct BackRoom: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(shouldDisplay: false)

        func run() async throws { throw ExitCode(8) }
    }
}

func words(_ line: String) -> [String] { line.split(separator: " ").map { String($0) } }

/// Nil when the words are a command to run.
func ending(_ words: [String]) -> CommandExit? {
    do { _ = try Shop.parseAsRoot(words) } catch { return error }
    return nil
}

func ending(_ line: String) -> CommandExit? { ending(words(line)) }
