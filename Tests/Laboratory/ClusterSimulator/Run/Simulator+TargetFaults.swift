import ClusterHealth
import NodeReplica
import RaftCore

// Faults of targets, of the ways to them, and of the lists.

extension Simulator {
    mutating func scheduleTargetFaults() {
        for position in targets.plan.faults.indices { scheduleTargetFault(position) }
    }

    private mutating func scheduleTargetFault(_ position: Int) {
        let wait = targets.random.around(targets.plan.faults[position].meanInterval)
        heap.push(.targets(.fault(position: position)), at: now + wait)
    }

    mutating func targetFaultDue(_ position: Int) throws(Violation) {
        scheduleTargetFault(position)
        guard phase == .chaos else { return }
        let fault = targets.plan.faults[position]
        let duration = max(RunPlan.millisecond, targets.random.around(fault.meanDuration))
        let slot = targets.random.element(of: Array(machines.indices))
        let server = targets.random.element(of: Array(targets.servers.indices))
        switch fault.kind {
        case .serverDead: begin(ActiveTargetFault(kind: .serverDead, servers: [server]), for: duration)
        case .rackDead: begin(ActiveTargetFault(kind: .rackDead, servers: servers(inRackOf: server)), for: duration)
        case .halfDeafProber: begin(ActiveTargetFault(kind: .halfDeafProber, servers: someServers(), prober: slot), for: duration)
        case .deafProber:
            begin(ActiveTargetFault(kind: .deafProber, servers: Array(targets.servers.indices), prober: slot), for: duration)
        case .noResults:
            let prober = targets.random.number(below: 2) == 0 ? nil : slot
            begin(ActiveTargetFault(kind: .noResults, servers: someServers(), prober: prober), for: duration)
        case .serversAside:
            let servers = someServers().map { TargetWorld.name(of: $0) }
            try setServersAside(servers, for: targets.random.number(below: 2) == 0 ? nil : duration, at: slot)
        case .listChanged, .oldList: if targets.plan.hasFiles { try changeFile(slot, isOld: fault.kind == .oldList) }
        case .maintenancePlanned: try planMaintenance(for: duration, at: slot)
        case .sourcePolled: try troubleSource(at: slot)
        case .listApplied: try applyList(targets.writeList(), at: slot)
        default: begin(ActiveTargetFault(kind: fault.kind), for: duration)
        }
    }

    func servers(inRackOf server: Int) -> [Int] {
        targets.servers.indices.filter { targets.servers[$0].rack == targets.servers[server].rack }
    }

    private mutating func someServers() -> [Int] {
        let order = targets.random.shuffled(targets.servers.count)
        return Array(order.prefix(1 + Int(targets.random.number(below: UInt64(order.count)))))
    }

    // MARK: Beginning and ending

    mutating func begin(_ fault: ActiveTargetFault, for duration: Int64) {
        targets.lastFault += 1
        heap.push(.targets(.faultEnds(number: targets.lastFault)), at: now + duration)
        targets.activeFaults[targets.lastFault] = fault
        report.faults.count(fault.kind)
        change(fault, by: 1)
        if trace != nil { trace?("\(now / 1_000)us #\(report.events) fault \(fault.kind.label) \(fault.servers) \(fault.prober ?? -1)") }
    }

    mutating func endTargetFault(_ number: Int) {
        guard let fault = targets.activeFaults.removeValue(forKey: number) else { return }
        change(fault, by: -1)
        if trace != nil { trace?("\(now / 1_000)us #\(report.events) end of \(fault.kind.label) \(fault.servers) \(fault.prober ?? -1)") }
    }

    mutating func healServers() {
        for number in targets.activeFaults.keys.sorted() { endTargetFault(number) }
    }

    private mutating func change(_ fault: ActiveTargetFault, by step: Int) {
        switch fault.kind {
        case .answersLost: targets.losing += step
        case .answersLate: targets.delaying += step
        case .noResults:
            for prober in fault.prober.map({ [$0] }) ?? Array(machines.indices) {
                for server in fault.servers { targets.obstacles[prober * targets.servers.count + server] += step }
            }
        case .halfDeafProber, .deafProber, .uplinkLost:
            for server in fault.servers { targets.cuts[(fault.prober ?? 0) * targets.servers.count + server] += step }
        default:
            let lastWords: TargetProblem? = targets.random.element(
                of: [
                    nil, nil, nil, .refused, .refused, TargetProblem(.unreachable), TargetProblem(reason: "body mismatch"),
                    TargetProblem(status: 503),
                ])
            for server in fault.servers {
                if targets.servers[server].isUp { targets.servers[server].lastWords = lastWords }
                targets.servers[server].faults += step
            }
        }
    }
}
