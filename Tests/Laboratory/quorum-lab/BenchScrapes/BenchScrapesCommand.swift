import CommandParsing
import Exposition
import Glibc
import ScrapeRendering

/// Measures how long a leader with many targets renders a scrape, without the network.
struct BenchScrapesCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "bench-scrapes", abstract: "Measures how long a leader with many targets takes to render a scrape.")

    private static let runs = 51

    func run() async throws {
        print(
            """
            Medians of \(Self.runs) scrapes in ms, in brackets the CPU time. They are compressed, except in the last column.
            Each has a new latency for every target.

            | targets | series | plain bytes | gzip bytes | all changed | 40 changed | one changed | none changed | the same, plain |
            | --- | --- | --- | --- | --- | --- | --- | --- | --- |
            """)
        for count in [0, 1_000, 10_000, 20_000] {
            var watching = Watching(count)
            let renderer = ScrapeRenderer()
            let plain = try await renderer.body(node: watching.node, view: watching.view, format: .text, coding: .identity)
            let small = try await renderer.body(node: watching.node, view: watching.view, format: .text, coding: .gzip)
            var cells = ["\(count)", "\(Self.series(in: plain))", "\(plain.count)", "\(small.count)"]
            for changed in [count, 40, 1, 0] {
                cells.append(try await Self.median(renderer, &watching, changed: min(changed, count), .gzip))
            }
            cells.append(try await Self.median(renderer, &watching, changed: 0, .identity))
            print("| " + cells.joined(separator: " | ") + " |")
        }
    }

    /// Each run has a new health round, as a scrape in a real cluster has.
    private static func median(
        _ renderer: ScrapeRenderer, _ watching: inout Watching, changed: Int, _ coding: ContentCoding
    ) async throws -> String {
        var times: [Duration] = []
        var processorTimes: [Int] = []
        for _ in 0..<runs {
            watching.advance(changing: changed)
            let node = watching.node
            let (began, beganMicroseconds) = (ContinuousClock.now, clock())
            _ = try await renderer.body(node: node, view: watching.view, format: .openMetrics, coding: coding)
            processorTimes.append(clock() - beganMicroseconds)
            times.append(began.duration(to: .now))
        }
        let hundredths = Int(times.sorted()[runs / 2] / .microseconds(10))
        return "\(Double(hundredths) / 100) (\(Double(processorTimes.sorted()[runs / 2]) / 1_000))"
    }

    private static func series(in scrape: [UInt8]) -> Int { scrape.split(separator: 0x0A).filter { $0.first != 0x23 }.count }
}
