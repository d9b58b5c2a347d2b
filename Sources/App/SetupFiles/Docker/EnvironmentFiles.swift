/// The machines' `.env` for Compose. The files belong to the user, so only a missing or outdated `ADDRESS` is written.
struct EnvironmentFiles {
    private(set) var written: [SetupFile] = []
    /// The machines that need an `ADDRESS`, but whose host name does not resolve to a usable IP address where `init` runs.
    private(set) var unresolved: [Machine] = []

    /// Determines which `.env` files to write.
    ///
    /// - Parameter moved: the names of the machines whose address in setup.yml has changed.
    init(for plan: SetupPlan, in directory: SetupDirectory, moved: [String], lookUp: SetupChange.Lookup) throws(SetupError) {
        guard plan.usesDocker else { return }
        // An Alertmanager with peers must advertise an IP address, because it does not accept a host name for that.
        let needsAddress: Bool = plan.runsAlertmanager && plan.machines.count > 1
        let assignment: Regex<(Substring, Substring)> = /\s*(?:export\s+)?ADDRESS\s*[=:]\s*(.*)/
        for machine in plan.machines {
            let path: String = Self.path(of: machine.name)
            let former: String? = try directory.text(path)
            var lines: [String] = (former ?? "# The variables of compose.yaml, which describes them.").split(whereSeparator: \.isNewline)
                .map { String($0) }
            let hasAddress: Bool = lines.contains { $0.wholeMatch(of: assignment)?.1.isEmpty == false }
            if needsAddress, !hasAddress || moved.contains(machine.name) {
                let address: String? = Self.best(of: lookUp(machine.host))
                if address == nil { unresolved.append(machine) }
                lines = lines.filter { $0.wholeMatch(of: assignment) == nil } + ["ADDRESS=" + (address ?? "")]
            } else if former != nil {
                continue
            }
            let text: String = lines.joined(separator: "\n") + "\n"
            if text != former { written.append(SetupFile(path, text)) }
        }
    }

    static func path(of machine: String) -> String { machine + "/.env" }

    /// Chooses the address to advertise, preferring IPv4. Loopback addresses are skipped, because Debian's hosts file maps a machine's own
    /// name to one, which other machines cannot reach.
    private static func best(of addresses: [String]) -> String? {
        let reachable: [String] = addresses.filter { !Machine(name: "", host: $0).isLoopback }
        return reachable.first { !$0.contains(":") } ?? reachable.first.map { "[\($0)]" }
    }
}
