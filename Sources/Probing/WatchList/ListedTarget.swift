import ClusterHealth
import Diagnostics
import DocumentFiles

/// A target, and how and where a file lists it.
struct ListedTarget {
    var target: Target
    let written: String
    /// The module's name as written, or the one that was guessed.
    let module: String
    let place: Remark.Place
    var isExample: Bool = false

    /// Whether both targets have the same address, and probe it with different modules or variants (`Target.variant`).
    func isAnotherProbe(of other: ListedTarget) -> Bool {
        guard written == other.written else { return false }
        let own = target
        let others = other.target
        if own.module != others.module || own.hostname != others.hostname || own.variant != others.variant { return true }
        return module != other.module && (own.probe != others.probe || own.address != others.address)
    }
}

/// A notice that a probe or port was guessed, because targets name no module or no port. It covers one file's targets of one `Kind`.
struct Guess {
    let kind: Kind
    let first: ListedTarget
    var count = 1

    enum Kind {
        case url, hostAndPort, bareHost, defaultPort

        init(of listed: ListedTarget) {
            let hasPort = listed.written.utf8.contains(UInt8(ascii: ":")) && !listed.written.hasSuffix("]")
            self = listed.target.probe == .http ? .url : hasPort ? .hostAndPort : .bareHost
        }
    }

    var text: String {
        let probe =
            switch kind {
            case .url: "the built-in http_2xx"
            case .hostAndPort: "tcp_connect, which only connects"
            case .bareHost: "tcp_connect on port \(first.target.address.split(separator: ":").last ?? ""), not a ping"
            case .defaultPort: "a connection to port \(first.target.address.split(separator: ":").last ?? "")"
            }
        let subject = first.written.quoted + (count == 1 ? " has" : " and \(count - 1) more have")
        if kind == .defaultPort { return "\(subject) no port, so the probe is \(probe). Write HOST:PORT" }
        return "\(subject) no module, so the probe is \(probe). Add the label module, or give the file as MODULE=FILE"
    }
}
