/// The servers that the demo's nodes watch, and which of them are broken: ten racks on addresses of this machine.
struct DemoServers: Equatable, Sendable {
    /// The names of the broken ones.
    private(set) var broken: Set<String> = []

    /// One server.
    struct Server: Equatable, Sendable {
        let name: String
        let rack: String
        let address: String
    }

    /// Ten racks, so that each has a digit as its key.
    static let racks = (1...10).map { "r\($0)" }
    static let serversPerRack = 20

    /// All servers, rack by rack.
    static let all = racks.enumerated().flatMap { index, rack in
        (1...serversPerRack).map { number in
            Server(name: "\(rack)-\(number < 10 ? "0" : "")\(number)", rack: rack, address: "127.77.\(index + 1).\(number)")
        }
    }

    /// The list for `--watch.file`. Each server is a group of its own, because only so it has a name.
    static func list(port: UInt16) -> String {
        let groups = all.map { server in
            #"{"targets": ["\#(server.address):\#(port)"], "labels": {"member": "\#(server.name)", "rack": "\#(server.rack)"}}"#
        }
        return "[\n  " + groups.joined(separator: ",\n  ") + "\n]\n"
    }

    /// Does what a key stands for: a digit breaks a rack or mends it, and `s` breaks a single server.
    /// - Returns: what happened, in words; nil for keys without a meaning.
    mutating func press(_ key: UInt8, using random: inout some RandomNumberGenerator) -> String? {
        switch key {
        case UInt8(ascii: "0"): return toggle(rack: "r10")
        case UInt8(ascii: "1")...UInt8(ascii: "9"): return toggle(rack: "r\(key - UInt8(ascii: "0"))")
        case UInt8(ascii: "s"): return breakOne(using: &random)
        default: return nil
        }
    }

    /// - Returns: what happened, in words; nil when all worked.
    mutating func mendAll() -> String? {
        guard !broken.isEmpty else { return nil }
        broken = []
        return "all targets work again"
    }

    private mutating func toggle(rack: String) -> String {
        let names = DemoServers.all.filter { $0.rack == rack }.map(\.name)
        guard broken.isDisjoint(with: names) else {
            broken.subtract(names)
            return "rack \(rack) works again"
        }
        broken.formUnion(names)
        return "rack \(rack) breaks"
    }

    private mutating func breakOne(using random: inout some RandomNumberGenerator) -> String? {
        guard let server = DemoServers.all.filter({ !broken.contains($0.name) }).randomElement(using: &random) else { return nil }
        broken.insert(server.name)
        return "target \(server.name) breaks"
    }
}
