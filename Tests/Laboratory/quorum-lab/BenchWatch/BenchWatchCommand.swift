import CommandParsing
import Foundation

/// Measures three real nodes that watch thousands of servers, in a network of its own, and prints one table.
struct BenchWatchCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "bench-watch", abstract: "Measures three nodes that probe up to 10,000 targets, some of which fail. Needs root.",
        discussion: """
            Parts:
            \(WatchOptions.Part.allCases.map { "  \($0.rawValue): \($0.summary)" }.joined(separator: "\n"))

            Exit status 1: a goal was missed, or a known miss exceeds its baseline; 2: usage error; 3: nothing could be measured.
            """)

    @OptionGroup var options: WatchOptions

    /// Not `async`: the new program inherits this thread's signal mask, and worker threads block signals.
    func run() throws {
        do { try Network.enter([WatchInsideCommand.name] + CommandLine.arguments.dropFirst(2)) } catch {
            report("\(error)")
            throw ExitCode(3)
        }
    }
}

/// The process that responds for all targets.
struct WatchListenerCommand: ParsableCommand {
    static let name = "bench-watch-listener"
    static let configuration = CommandConfiguration(commandName: name, shouldDisplay: false)

    /// Only there so that the watchdog recognises the process.
    @Argument var folder: String

    func run() throws { try Listener.serve() }
}

/// `bench-watch` once it is in its network namespace.
struct WatchInsideCommand: AsyncParsableCommand {
    static let name = "bench-watch-inside"
    static let configuration = CommandConfiguration(commandName: name, shouldDisplay: false)

    @OptionGroup var options: WatchOptions

    func run() async throws {
        let passes: Bool
        do { passes = try await Self.measure(options) } catch {
            report("\(error)")
            throw ExitCode(3)
        }
        guard passes else { throw ExitCode.failure }
    }

    /// - Returns: whether everything was measured and passes.
    private static func measure(_ options: WatchOptions) async throws -> Bool {
        let stage = try Stage(options)
        defer { stage.tearDown() }
        let began = ContinuousClock.now
        var measurements: [Comparison] = []
        var isComplete = true
        for part in WatchOptions.Part.allCases where options.parts.contains(part) {
            report("\(part.rawValue): \(part.summary)")
            do {
                measurements += try await part.measure(on: stage)
            } catch {
                report("\(part.rawValue) was given up: \(error)")
                isComplete = false
            }
        }
        var table = Table(Comparison.heads + Comparison.baselineHeads)
        for line in measurements.flatMap(\.lines) { table.add(line) }
        print(([table.text, ""] + notes).joined(separator: "\n"))
        report("measured for \(decimal(began.duration(to: .now) / .seconds(60), places: 1)) minutes")
        return isComplete && measurements.allSatisfy(\.passes)
    }

    private static var notes: [String] {
        let load = (try? String(contentsOfFile: "/proc/loadavg", encoding: .utf8))?.split(separator: " ").first ?? "unknown"
        return [
            "Ours: three nodes on loopback, \(ProcessInfo.processInfo.activeProcessorCount) cores, load \(load) at the end. CPU per probe "
                + "is of a single node.",
            "A death counts from the command that cuts the target off to the end of the first scrape that shows it down.",
            "A known miss does not reach its goal, and passes up to \(Comparison.tolerancePercent) % above our own baseline.",
            "blackbox_exporter is measured in the same run. The other baselines are not:",
            "  Kubernetes: its default grace period, in kubernetes/kubernetes, pkg/controller/nodelifecycle.",
            "  Nomad: derived from its default heartbeat rate, in hashicorp/nomad, nomad/heartbeat.go.",
        ]
    }
}
