import ClusterHarness
import CommandParsing
import Testing

@Suite struct SeededTests {
    private static let pieces: [String] = [
        "", "-", "--", "=", " ", "h", "-h", "--help", "--note", "--label", "--json", "--max-price", "7", "tea", "list", "help", "\u{301}",
        "\n",
    ]

    @Test func `any values survive any spelling and order`() throws {
        for seed in UInt64(0)..<500 {
            var random: SeededNumbers = SeededNumbers(seed: seed)
            let note: String = word(&random)
            let options: [(flag: String, value: String)] = (0..<seed % 6).map { _ in
                Bool.random(using: &random) ? ("--note", note) : ("--label", word(&random))
            }
            var parts: [[String]] = options.map { flag, value in
                value.isEmpty || (value.utf8.first != 0x2D && Bool.random(using: &random)) ? [flag, value] : [flag + "=" + value]
            }
            let (item, isJSON): (String, Bool) = (word(&random), Bool.random(using: &random))
            if isJSON { parts.insert(["--json"], at: Int.random(in: 0...parts.count, using: &random)) }
            if item.utf8.first == 0x2D {
                parts.append(["--", item])
            } else {
                parts.insert([item], at: Int.random(in: 0...parts.count, using: &random))
            }
            let order = try #require(try Shop.parseAsRoot(["order"] + parts.joined()) as? Shop.Order)
            let labels: [String] = options.filter { $0.flag == "--label" }.map(\.value)
            try #require(order.item == item && order.isJSON == isJSON, "seed \(seed): \(parts)")
            try #require(order.note == options.last { $0.flag == "--note" }?.value, "seed \(seed): \(parts)")
            try #require(order.label == (labels.isEmpty ? ["new"] : labels), "seed \(seed): \(parts)")
        }
    }

    @Test func `any words are a command or a usage error, unless one is a request for help`() throws {
        var statuses: Set<Int32?> = []
        for seed in UInt64(0)..<1_000 {
            var random: SeededNumbers = SeededNumbers(seed: seed)
            let typed: [String] = [seed % 2 == 0 ? "order" : "stock"] + (0..<seed % 5).map { _ in word(&random) }
            let status: Int32? = ending(typed)?.status
            let asks: Bool = typed.prefix { $0 != "--" }.contains { $0 == "-h" || $0 == "--help" }
            try #require(status == 2 || status == (asks ? 0 : nil), "seed \(seed): \(typed)")
            statuses.insert(status)
        }
        #expect(statuses == [nil, 0, 2])
    }

    private func word(_ random: inout SeededNumbers) -> String {
        (0..<Int.random(in: 1...3, using: &random)).compactMap { _ in Self.pieces.randomElement(using: &random) }.joined()
    }
}
