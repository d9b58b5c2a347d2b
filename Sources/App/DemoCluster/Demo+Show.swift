import Glibc
import OperatorCommands

extension Demo {
    /// The demo's main loop: polls the nodes, injects faults and redraws the screen until the demo is stopped.
    mutating func show() throws(DemoError) {
        while !isOver {
            let start = SystemCalls.monotonicSeconds()
            try noteExits()
            let next = DemoPoll.picture(plan, table, withServers: servers != nil) { StopSignals.count > 0 }
            if StopSignals.count > 0 { return }
            pending += events.changes(to: next).map(timed)
            noteServers(next)
            noteAgreement(next)
            try strike(next)
            picture = next
            draw(next)
            let interval = agreedAfter == nil ? Demo.restlessSeconds : Demo.calmSeconds
            try wait(until: start + interval)
        }
        if let seconds = settings.durationSeconds, agreedAfter == nil, StopSignals.count == 0 { throw .neverAgreed(seconds: seconds) }
    }

    private var elapsed: Double { SystemCalls.monotonicSeconds() - began }

    private var isOver: Bool {
        // If `--chaos` has just stopped a member, run on until that member has exited, so that the output shows its exit.
        let isExiting = table.processes.contains { if case .stopping = $0.state { true } else { false } }
        let grace = isExiting ? settings.stopSeconds : 0
        return StopSignals.count > 0 || isOutputGone || settings.durationSeconds.map { elapsed >= Double($0) + grace } ?? false
    }

    func timed(_ line: String) -> String {
        let tenths = Int(elapsed * 10)
        return "\(tenths / 10).\(tenths % 10) s: \(line)"
    }

    private mutating func noteAgreement(_ next: DemoPicture) {
        guard agreedAfter == nil, next.isAgreed else { return }
        agreedAfter = elapsed
        let leader = plan.members.first { $0.name == next.leader }
        pending.append(timed("all three agree; the leader's page is \(leader?.url ?? "not known")"))
    }

    private mutating func noteExits() throws(DemoError) {
        for ended in table.reap() {
            pending.append(timed("\(ended.name) \(ended.end)"))
            if case .exited(let status) = ended.end, status != 0 { pending += lastWords(ended.name) }
        }
        let haveAllExited = plan.members.allSatisfy { table[$0.name]?.pid == nil }
        guard haveAllExited, agreedAfter == nil else { return }
        pending = []
        throw .nothingRuns(plan.members.flatMap { lastWords($0.name) })
    }

    private func lastWords(_ name: String) -> [String] {
        guard let process = table[name] else { return [] }
        return LogTail.lines(of: process.logPath).map { "  \(name): \($0)" }
    }

    private mutating func strike(_ next: DemoPicture) throws(DemoError) {
        guard settings.isChaotic, settings.durationSeconds.map({ elapsed < Double($0) }) ?? true else { return }
        let leader = plan.members.firstIndex { $0.name == next.leader }
        let act = chaos.next(
            at: SystemCalls.monotonicSeconds(), isWell: next.isWell, leader: leader, count: plan.members.count, using: &random)
        guard let act else { return }
        pending.append(timed("chaos: \(try perform(act))"))
    }

    /// Injects or undoes a fault, and returns a description for the output.
    mutating func perform(_ act: ChaosPlan.Act) throws(DemoError) -> String {
        switch act {
        case .kill(let index):
            table.kill(plan.members[index].name)
            return "kills \(plan.members[index].name)"
        case .freeze(let index):
            table.freeze(plan.members[index].name)
            return "freezes \(plan.members[index].name)"
        case .stop(let index):
            table.stop(plan.members[index].name)
            return "stops \(plan.members[index].name) in an orderly way"
        case .resume(let index):
            table.resume(plan.members[index].name)
            return "resumes \(plan.members[index].name)"
        case .restart(let index):
            try table.restart(plan.members[index].name)
            return "starts \(plan.members[index].name) again"
        }
    }

    private mutating func wait(until end: Double) throws(DemoError) {
        while !isOver, SystemCalls.monotonicSeconds() < end {
            let rest = end - SystemCalls.monotonicSeconds()
            guard SystemCalls.waitForInput(readsInput ? 0 : -1, atMost: rest), readsInput else { continue }
            try takeInput()
            // Show the effect of a key at once, instead of at the next redraw.
            if !pending.isEmpty { return }
        }
    }

    private mutating func takeInput() throws(DemoError) {
        var bytes = [UInt8](repeating: 0, count: 256)
        let count = unsafe bytes.withUnsafeMutableBytes { unsafe read(0, $0.baseAddress, $0.count) }
        guard count > 0 else {
            readsInput = count < 0 && errno == EINTR
            return
        }
        if keys == nil {
            for _ in bytes[..<count].filter({ $0 == 0x0A }) { block.noteEnteredLine() }
        }
        press(bytes[..<count])
        // Enter restores everything. But a line-buffered terminal also sends Enter after a key that breaks a target. So if the demo has
        // targets, Enter counts only as the first byte of the input.
        guard servers == nil || bytes[0] == 0x0A else { return }
        for name in plan.members.map(\.name) + [Demo.serversProcess] where table[name].map({ $0.pid == nil }) ?? false {
            try table.restart(name)
            pending.append(timed("\(name) is started again"))
        }
        restoreServers()
    }

    private mutating func draw(_ next: DemoPicture) {
        let isColoured = settings.isTerminal && settings.environment["NO_COLOR", default: ""].isEmpty
        let screen = DemoScreen(
            colour: TextColour(isOn: isColoured), takesEnter: readsInput, servers: servers, hasNotifications: notifications != nil)
        if settings.isTerminal {
            let lines = screen.lines(next, nowMilliseconds: SystemCalls.wallMilliseconds())
            write(block.frame(events: pending, block: [""] + lines))
        } else {
            // Print a status line after every change, and every 10 s if nothing changes.
            if !pending.isEmpty || plainShownAt.map({ elapsed - $0 >= 10 }) ?? true {
                pending.append(timed(screen.plainLine(next)))
                plainShownAt = elapsed
            }
            write(pending.map { $0 + "\n" }.joined())
        }
        pending = []
    }
}
