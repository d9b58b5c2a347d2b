import ClusterHarness
import Foundation
import Glibc

/// A network namespace of this process and its children. The kernel removes it with the last of them.
enum Network {
    /// Runs this program again, as the same process, in a network of its own. Returns only by throwing.
    static func enter(_ arguments: [String]) throws {
        guard getuid() == 0 else { throw HarnessError("needs root, for a network of its own and packet filters in it") }
        let program = try FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")
        // Foundation needs the interface as soon as it starts a process.
        let words = ["unshare", "--net", "/bin/sh", "-c", "ip link set lo up && exec \"$@\"", "sh", program] + arguments
        var pointers: [UnsafeMutablePointer<CChar>?] = unsafe words.map { unsafe strdup($0) }
        unsafe pointers.append(nil)
        _ = unsafe execv("/usr/bin/unshare", &pointers)
        throw HarnessError("cannot start /usr/bin/unshare: error \(errno)")
    }

    /// Sets up a packet filter that lets everything through.
    static func build() throws {
        let sets = Fault.allCases.map { "add set ip bench \($0.rawValue) { type ipv4_addr; }" }
        let rules = Fault.allCases.map { "add rule ip bench in ip daddr @\($0.rawValue) \($0.verdict)" }
        try filter(["add table ip bench"] + sets + ["add chain ip bench in { type filter hook input priority 0; policy accept; }"] + rules)
    }

    /// Changes to the packet filter; they take effect together.
    static func filter(_ commands: [String]) throws { try SystemCommand.run(["nft", commands.joined(separator: "; ")]) }

    /// Breaks servers.
    static func impose(_ fault: Fault, on addresses: [String]) throws {
        try filter(["add element ip bench \(fault.rawValue) { \(addresses.joined(separator: ", ")) }"])
    }

    /// From now on all servers are well.
    static func heal() throws { try filter(Fault.allCases.map { "flush set ip bench \($0.rawValue)" }) }
}

/// What can be wrong with a server.
enum Fault: String, CaseIterable {
    /// Its process has ended.
    case refused
    /// Its machine is off.
    case silent

    /// In the words of nft.
    fileprivate var verdict: String {
        switch self {
        case .refused: "meta l4proto tcp reject with tcp reset"
        case .silent: "drop"
        }
    }
}
