import ClusterHealth

/// Machines behind gateways as they really are, and the list by which an operator has them probed.
struct Site {
    var hosts: [Host]

    enum Fault: CaseIterable {
        /// Neither it nor anything behind it responds.
        case dead
        /// It ignores the probes, and forwards all else.
        case deaf
        /// Only its own port is closed.
        case refuses
    }

    struct Host {
        /// No name begins with another, and none has a dot.
        let name: String
        var parent: String?
        /// 0 for the default.
        var intervalSeconds: UInt32 = 0
        var severity: String = "critical"
        var fault: Fault?
        var faultChangedAt: Int64 = -1_000_000
        /// While this is set, it dies and returns in turn, for so many seconds each.
        var flapping: (dead: Int64, alive: Int64)?
        var isListed: Bool = true
        /// Of its first name.
        var isInMaintenance: Bool = false
        /// It is also listed under a name without a parent.
        var hasSecondName: Bool = false
        var renames: Int = 0
        var moves: Int = 0

        var firstName: String { renames == 0 ? name : "\(name).\(renames)" }
        /// Each host has an owner of its own.
        var team: String { "owner-of-\(name)" }
    }

    /// Healthy hosts are added, so that no outage is a mass failure and no prober is isolated.
    init(_ hosts: [Host]) { self.hosts = hosts + (0...hosts.count + 1).map { Host(name: "z\(Character(Unicode.Scalar(UInt8(97 + $0))))") } }

    subscript(name: String) -> Host {
        get { hosts[position(of: name)] }
        set { hosts[position(of: name)] = newValue }
    }

    var list: [Target] {
        hosts.filter(\.isListed).flatMap { host in
            [target(host.firstName, of: host, behind: host.parent.map { self[$0].firstName })]
                + (host.hasSecondName ? [target("\(host.name).second", of: host, behind: nil)] : [])
        }
    }

    func host(of target: Target) -> Host { self[String(target.name.prefix { $0 != "." })] }

    /// Nearest first.
    func ancestors(of host: Host) -> [Host] { Array(sequence(first: host) { $0.parent.map { self[$0] } }.dropFirst()) }

    /// What a probe that begins now finds.
    func problem(of host: Host) -> TargetProblem? {
        guard !ancestors(of: host).contains(where: { $0.fault == .dead }) else { return .silent }
        return host.fault.map { $0 == .refuses ? .refused : .silent }
    }

    private func position(of name: String) -> Int {
        guard let position = hosts.firstIndex(where: { $0.name == name }) else { preconditionFailure("no host is called \(name)") }
        return position
    }

    private func target(_ name: String, of host: Host, behind parent: String?) -> Target {
        let labels: [(String, String?)] = [(Dependencies.label, parent), ("severity", host.severity), ("team", host.team)]
        var target = Target(
            name: name, address: "\(host.name):\(22 + host.moves)",
            labels: labels.compactMap { name, value in value.map { Target.Label(name: name, value: $0) } })
        target.intervalMilliseconds = host.intervalSeconds * 1_000
        return target
    }
}
