import ScenarioFiles

@testable import RaftCore

extension ScenarioWords {
    /// The next bare word, which names a node.
    mutating func node() throws(ParseError) -> UInt64 { try node(word()) }

    /// All bare words left, which name nodes.
    mutating func nodes() throws(ParseError) -> [UInt64] {
        var numbers: [UInt64] = []
        for word in words() { numbers.append(try node(word)) }
        return numbers
    }

    private func node(_ word: String?) throws(ParseError) -> UInt64 {
        guard let word, let number = UInt64(word), number > 0 else { throw ParseError("\(verb): which node?") }
        return number
    }

    /// The next bare words as far as they say which messages are meant.
    mutating func selection() throws(ParseError) -> MessageSelection {
        var selection = MessageSelection()
        for word in words() { try selection.take(word) }
        return selection
    }
}

/// Which of the messages on their way a command means: `2` those for node 2, `1>2` those on a link, `*>2`, `1>*`, then kinds by name,
/// `first` or `last` for one only, `copy` to deliver and keep it, `damaged` for a snapshot with a byte changed on the way.
struct MessageSelection {
    private var links: [(from: NodeID?, to: NodeID?)] = []
    private var kinds: [String] = []
    private var isFirst = false
    private var isLast = false
    private(set) var isCopy = false
    private(set) var isDamaged = false

    mutating func take(_ word: String) throws(ScenarioWords.ParseError) {
        if let number = UInt64(word) {
            links.append((nil, NodeID(number)))
        } else if let link = ScenarioLink(word) {
            links.append((link.from, link.to))
        } else if Wording.kinds.contains(word) {
            kinds.append(word)
        } else {
            switch word {
            case "first": isFirst = true
            case "last": isLast = true
            case "copy": isCopy = true
            case "damaged": isDamaged = true
            default: throw ScenarioWords.ParseError("\(word) is no kind of message: \(Wording.kinds.joined(separator: " "))")
            }
        }
    }

    /// The numbers of those meant, oldest first.
    func numbers(of messages: [Cluster.Envelope]) -> [Int] {
        let meant = messages.filter { message in
            let isOnLink = links.contains { ($0.from ?? message.from) == message.from && ($0.to ?? message.to) == message.to }
            return (links.isEmpty || isOnLink) && (kinds.isEmpty || kinds.contains(Wording.kind(message.message.body)))
        }
        if isFirst { return meant.prefix(1).map(\.number) }
        return (isLast ? meant.suffix(1) : meant[...]).map(\.number)
    }
}

/// A link as it is written: `1>2` one way, `1-2` both ways; `*` for any node.
struct ScenarioLink {
    var from: NodeID?
    var to: NodeID?
    var isBothWays: Bool

    init?(_ word: String) {
        let isBothWays = word.contains("-")
        let ends = word.split(separator: isBothWays ? "-" : ">", omittingEmptySubsequences: false)
        guard ends.count == 2, ends.allSatisfy({ $0 == "*" || UInt64($0) != nil }) else { return nil }
        self.isBothWays = isBothWays
        from = UInt64(ends[0]).map(NodeID.init)
        to = UInt64(ends[1]).map(NodeID.init)
    }
}
