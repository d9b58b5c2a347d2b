import Testing

@testable import CommandParsing

@Suite struct HelpTests {
    @Test(arguments: [
        "help": "<subcommand>", "-h": "<subcommand>", "help stock load": "stock load", "order --unheard -h": "order",
        "order moon -5 --help": "order", "stock --help": "stock <subcommand>", "stock --all -h": "stock <subcommand>",
        "staff": "staff <subcommand>", "relay --x -- -h": "relay", "order --version --help": "order", "order --help-hidden": "order",
    ])
    func `help is given despite missing arguments and unknown options`(line: String, usage: String) throws {
        let end: CommandExit = try #require(ending(line))
        #expect(end.status == 0 && end.standardError == nil && end.standardOutput?.contains("USAGE: corner-shop \(usage)") == true)
    }

    @Test(arguments: ["--version", "stock --version", "order --unheard --version"])
    func `the version is printed bare`(line: String) { #expect(ending(line)?.standardOutput == "1.2.3") }

    @Test func `a hidden command is named only on request`() {
        for line in ["--help", "back-roo", "--generate-completion-script=bash"] {
            #expect(ending(line)?.message.contains("back-room") == false)
        }
        #expect(ending("--help-hidden")?.message.contains("\n  back-room") == true)
    }

    @Test func `a command's help comes from its declarations`() throws {
        let expected: String = #"""
            OVERVIEW: Orders one thing.

            Ways:
              post: slow

            That is all.

            USAGE: corner-shop order <item> [<size>] [--note <text>] [--label <label> ...] [--json] [--max-price <max-price>]

            ARGUMENTS:
              <item>                  What to order.
              <size>                  Its size.

            OPTIONS:
              --note <text>           The buyer's [own] $words: `any` \ "text".
              --label <label>         Repeatable. (default: new)
              --json                  Prints JSON.
              --max-price <max-price> The most that it may cost, with the packing, the
                                      postage and all taxes. (default: 10)
              --version               Show the version.
              -h, --help              Show help information.

            """#
        #expect(try page("order") == expected)
    }

    @Test func `a group's help lists its commands`() throws {
        let expected: String = """

            SUBCOMMANDS:
              list (default)          Lists it.
              load

              See 'corner-shop help stock <subcommand>' for detailed help.
            """
        #expect(try page("stock").hasSuffix(expected))
    }

    private func page(_ name: String) throws -> String {
        HelpPage(path: try #require(CommandPath(program: Shop.self).child(named: name)), width: 80).text
    }
}
