import Addresses
import DocumentFiles
import ExporterConfiguration

/// A machine of the cluster.
struct Machine: Equatable, Sendable {
    /// The name of the member, and of its directory.
    let name: String
    /// A lower-case host name or IP address, without brackets or a final dot.
    let host: String

    /// The names that no machine may have: those of the entries beside the machines' directories, and the base name of a CA's files.
    static let reservedNames: [String] = ["alertmanager", "authority", "ca", "prometheus", SetupDescription.fileName]

    /// Parses arguments of the form `HOST` or `NAME=HOST`. The default name is the host's first DNS label, or the whole host if those short
    /// names would clash.
    static func all(_ arguments: [String]) throws(SetupError) -> [Machine] {
        var given: [(name: String?, host: String)] = []
        for argument in arguments { given.append(try parse(argument)) }
        guard [1, 3, 5, 7].contains(given.count) else {
            throw SetupError("\(given.count) machines; allowed: 1, 3, 5 or 7. An even number tolerates no more failures than one fewer")
        }
        let short: [String] = given.map { $0.name ?? firstLabel(of: $0.host) }
        let areDistinct: Bool = Set(short + reservedNames).count == short.count + reservedNames.count
        let machines: [Machine] = zip(given, short).map { one, short in
            Machine(name: areDistinct ? short : one.name ?? one.host.replacing(":", with: "-"), host: one.host)
        }
        for (index, machine) in machines.enumerated() { try machine.check(after: machines[..<index]) }
        if let local = machines.first(where: \.isLoopback), let other = machines.first(where: { !$0.isLoopback }) {
            throw SetupError(
                "\(other.host) cannot reach \(local.host), which is a loopback address. Give that machine's name in the network")
        }
        return machines
    }

    /// The machine's `host:port`. An IPv6 address is put in brackets.
    func address(_ port: Port) -> String { address(port: port.rawValue) }

    func address(port: Int) -> String { (host.contains(":") ? "[\(host)]" : host) + ":\(port)" }

    var isLoopback: Bool {
        let isNumeric: Bool = host.allSatisfy { $0.isNumber || $0 == "." }
        return ["localhost", "ip6-localhost", "localhost.localdomain", "::1"].contains(host) || host.hasSuffix(".localhost")
            || (isNumeric && host.hasPrefix("127."))
    }

    private static func parse(_ argument: String) throws(SetupError) -> (name: String?, host: String) {
        guard !argument.contains("/") else {
            throw SetupError("a machine is given as a URL or a path; allowed: HOST or NAME=HOST. A receiver's URL follows --notify")
        }
        let parts: [Substring] = argument.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        var written: String = parts[parts.count - 1].lowercased()
        // A certificate cannot have the final dot of an absolute name.
        if written.hasSuffix(".") { written.removeLast() }
        let host: String = written.hasPrefix("[") && written.hasSuffix("]") ? String(written.dropFirst().dropLast()) : written
        guard HostAndPort.problem(dialling: Machine(name: "", host: host).address(.cluster)) == nil, areLabelsValid(host) else {
            throw SetupError("\(argument.quoted) is not a machine; allowed: a host name or IP address without a port, or NAME=HOST")
        }
        return (parts.count == 2 ? String(parts[0]) : nil, host)
    }

    private static func areLabelsValid(_ host: String) -> Bool {
        host.split(separator: ".", omittingEmptySubsequences: false).allSatisfy { (1...63).contains($0.count) }
    }

    private static func firstLabel(of host: String) -> String {
        if host.contains(":") { return host.replacing(":", with: "-") }
        return host.allSatisfy { $0.isNumber || $0 == "." } ? host : String(host.prefix { $0 != "." })
    }

    private func check(after earlier: ArraySlice<Machine>) throws(SetupError) {
        guard !earlier.contains(where: { $0.host == host }) else { throw SetupError("the machine \(host) is given twice") }
        let isTaken: Bool = Machine.reservedNames.contains(name) || earlier.contains { $0.name == name }
        guard !isTaken else { throw SetupError("the name \(name.quoted) is taken; give another one as NAME=\(host)") }
        guard name.wholeMatch(of: /[A-Za-z0-9][A-Za-z0-9._\-]{0,62}/.matchingSemantics(.unicodeScalar)) != nil else {
            throw SetupError(
                "\(name.quoted) cannot name a member; allowed: NAME=\(host), with 1 to 63 of A-Z a-z 0-9 . _ - and a letter or digit first")
        }
    }
}

/// The ports of a generated set-up.
enum Port: Int {
    case web = 10_310
    case cluster = 10_311
    case alertmanager = 9_093
    case gossip = 9_094
}
