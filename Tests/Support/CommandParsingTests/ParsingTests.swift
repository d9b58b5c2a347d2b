import CommandParsing
import Testing

@Suite struct ParsingTests {
    @Test(arguments: [
        (["--note", "v"], "v"), (["--note=v"], "v"), (["--note=a=b"], "a=b"), (["--note", ""], ""), (["--note", "-"], "-"),
        (["--note=-5"], "-5"), (["--note=--help"], "--help"), (["--note=\u{301}"], "\u{301}"),
    ])
    func `a value follows its option, or the first equals sign`(words: [String], note: String) throws {
        #expect(try Shop.Order.parse(["tea"] + words).note == note)
    }

    @Test func `what is not given has its default`() throws {
        let order: Shop.Order = try .parse(["tea"])
        #expect(order.size == nil && order.note == nil && order.label == ["new"] && !order.isJSON && order.limit.maxPrice == 10)
    }

    @Test func `options mix with arguments until two dashes end them`() throws {
        let order: Shop.Order = try .parse(words("--json tea --max-price 3 2"))
        #expect(order.item == "tea" && order.size == 2 && order.isJSON && order.limit.maxPrice == 3)
        let rest: [String] = ["--help", "--", "--store.path=t", "--generate-completion-script"]
        let load = try #require(try Shop.parseAsRoot(words("stock load a --store.path s - --") + rest) as? Shop.Load)
        #expect(load.files == ["a", "-"] + rest && load.store == "s")
    }

    @Test func `a value may be said again, and a list gains one whole word each time`() throws {
        let order: Shop.Order = try .parse(words("--note b --label x,y tea --note=b --label=z --json --json"))
        #expect(order.note == "b" && order.label == ["x,y", "z"] && order.item == "tea" && order.isJSON)
    }

    @Test(arguments: [true, false]) func `a flag takes an attached value`(value: Bool) throws {
        let order: Shop.Order = try .parse(words("tea --json --json=\(value)"))
        #expect(order.isJSON == value)
    }

    @Test(arguments: [
        "order tea --jso": "Unknown option '--jso'. Did you mean '--json'?",
        "order tea --note a --note=b": "'--note' is given twice, but takes only one value",
        "order --max-price 1 tea --max-price 2": "'--max-price' is given twice, but takes only one value",
        "order tea --json=maybe": "The value 'maybe' is invalid for '--json'",
        "order tea --note=": "Missing value for '--note <text>'", "order --note= tea": "Missing value for '--note <text>'",
        "order tea --note": "Missing value for '--note <text>'", "order tea --note -- x": "Missing value for '--note <text>'",
        "order tea --note -h": "Missing value for '--note <text>'. Write a value that begins with a dash as --note=<text>",
        "order tea 65536": "The value '65536' is invalid for '<size>'",
        "order tea --max-price=9223372036854775808 --max-price=1": "The value '9223372036854775808' is invalid for '--max-price",
        "order tea 1 x": "Unexpected argument 'x'. A value with spaces needs quotes", "order tea 1 x y": "2 unexpected arguments: 'x', 'y'",
        "order": "Missing expected argument '<item>'", "stock load --store.path=s": "Missing expected argument '<files> ...'",
        "stock load a": "Missing expected argument '--store.path <directory>'",
        "stock --all list": "Unexpected argument 'list'", "staff --all list": "Unknown option '--all'",
        "ord tea": "'ord' is not a command of 'corner-shop'; did you mean 'corner-shop order tea'?",
        "stock lod --help": "'lod' is not a command of 'corner-shop stock'",
    ])
    func `a usage error says what is wrong`(line: String, message: String) throws {
        let end: CommandExit = try #require(ending(line))
        #expect(end.status == 2 && end.message.hasPrefix(message), "\(end.message)")
    }

    @Test(arguments: ["- the disk", "-help", "-5", "-- oh", "--help me", "---", "--loud"])
    func `a text that begins with a dash gets an error that suggests two dashes`(text: String) throws {
        let end: CommandExit = try #require(ending(["order", text]))
        #expect(end.status == 2 && end.message.contains("put '--' before it"))
        #expect(try Shop.Order.parse(["--", text]).item == text)
    }

    @Test func `two dashes are suggested only where they can help`() {
        #expect(ending("order tea -5")?.message.contains("'--'") == true)
        #expect(ending("stock list -5")?.message == "Unknown option '-5'")
        #expect(ending("order tea --password=secret")?.message == "Unknown option '--password'")
    }

    @Test func `a group runs its default command, also with options`() throws {
        #expect(try (Shop.parseAsRoot(["stock"]) as? Shop.List)?.all == false)
        #expect(try (Shop.parseAsRoot(["stock", "--all"]) as? Shop.List)?.all == true)
    }

    @Test func `groups are validated first, then the command, then leftover words`() {
        #expect(ending("order moon 1 x --unheard --max-price=0")?.message == "nothing is free")
        #expect(ending("order moon 1 x --unheard")?.message == "not for sale")
        #expect(ending("order tea 1 x --unheard")?.message == "Unknown option '--unheard'")
    }

    @Test func `a command with its own parser gets every word`() throws {
        let passed: [String] = ["--x", "-v", "--", "", "--x=", "--version", "word"]
        #expect(try (Shop.parseAsRoot(["relay"] + passed) as? Shop.Relay)?.words == passed)
    }
}
