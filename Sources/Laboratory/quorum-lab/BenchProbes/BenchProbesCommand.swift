import ArgumentParser
import ClusterHealth
import Glibc
import RaftCore
import TargetProbes

/// Measures what it costs one place to probe many servers: one listener answers for all of 127.0.0.0/8.
struct BenchProbesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "bench-probes", abstract: "Measures the CPU time and memory of one prober with many targets on loopback.")

    @Argument(help: ArgumentHelp("How many targets to probe.", valueName: "targets")) var count = 10_000
    @Argument(help: "How long to measure.") var seconds: UInt32 = 30
    @Argument(help: "The kind of probe, such as tcp or http.", transform: Self.probe(named:)) var probe = Target.Probe.tcp

    func validate() throws {
        // As many as get an address in 127.0.0.0/8 below.
        try require("<targets>", count, in: 0...(255 * 62_500))
        try require("<seconds>", seconds, in: 1...UInt32.max)
    }

    func run() throws {
        let listener = try ProbeListener()
        let loop = ProbeLoop(ProbeLoop.Settings(observer: NodeID(1))) { report in
            if !report.isFit || !report.exceptions.isEmpty { print("ready: \(report.isFit), not reached: \(report.exceptions.count)") }
        } notice: {
            print($0)
        }
        try loop.start()
        let targets = (0..<count).map { number in
            let host = "127.\(1 + number / 62_500).\(number / 250 % 250).\(1 + number % 250)"
            let address = probe == .icmp ? host : "\(host):\(listener.port)"
            return (TargetID(UInt32(number + 1)), Target(name: "server-\(number)", address: address, probe: probe))
        }
        loop.watch(targets, knownThrough: TargetID(UInt32(count)), turn: 0, of: 1)
        // Every target once, so that all memory is in use.
        sleep(6)
        let (before, begun) = (Usage.ofThisProcess, loop.statistics.begun)
        sleep(seconds)
        let (after, statistics) = (Usage.ofThisProcess, loop.statistics)
        let (ended, cpu) = (statistics.begun - begun, after.cpuSeconds - before.cpuSeconds)
        let (share, perProbe) = (100 * cpu / Double(seconds), 1e6 * cpu / Double(max(1, ended)))
        print("\(count) targets by \(probe.label): \(tenths(share)) % of a core, \(after.residentMebibytes) MiB resident")
        // On a busy machine, fewer probes begin. The cost of one is then the better figure.
        print("  \(ended / UInt64(seconds)) of \(count / 5) probes a second, \(tenths(perProbe)) µs of CPU time for each")
        print("  \(statistics.late) probes began late")
        loop.stop()
        listener.stop()
    }

    private static func probe(named name: String) throws -> Target.Probe {
        guard let probe = Target.Probe.allCases.first(where: { $0.label == name }) else {
            throw ValidationError("the probes are \(Target.Probe.allCases.map(\.label).joined(separator: ", "))")
        }
        return probe
    }

    private func tenths(_ value: Double) -> Double { (value * 10).rounded() / 10 }
}

/// The process that responds for all targets, on a socket that it inherits.
struct ProbeListenerCommand: ParsableCommand {
    static let name = "bench-probes-listener"
    static let configuration = CommandConfiguration(commandName: name, shouldDisplay: false)

    @Argument var socket: Int32

    func run() { ProbeListener.serve(socket) }
}
