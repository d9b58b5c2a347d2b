import Foundation
import TestSupport
import Testing

/// `Tests/run` starts the test bundle several times, with other tests each time. A script stands in for the bundle here.
@Suite struct TestRunTests {
    /// What a bundle says in which all is well.
    private static let good = """
        ◇ Test run started.
        ✔ Test one() passed after 0.1 seconds.
        ✔ Test two(n:) with 3 test cases passed after 0.1 seconds.
        ➜ Test three() skipped: "no root"
        ➜ Suite Mounts skipped: "no root"
        ➜ Test four() skipped: "no root"
        ✔ Test run with 4 tests in 2 suites passed after 0.2 seconds.
        """

    @Test func everyTestTargetRunsExactlyOnce() throws {
        let run = try TestRunTests.run(saying: TestRunTests.good)
        let targets = TestRunTests.testTargets(in: try Repository.text("Package.swift"))
        #expect(targets.count > 15)
        for target in targets {
            let chosen = try run.selections.filter { try $0.selects("\(target).SomeSuite/test()") }
            #expect(chosen.count == 1, "\(target) runs in \(chosen.count) processes")
        }
        // A name with a mistake in it would move the target to another process without a word.
        for name in run.selections.flatMap({ $0.pattern.matches(of: /\w+Tests/).map { String($0.output) } }) {
            #expect(targets.contains(name), "Tests/run names \(name), which is no test target")
        }
    }

    @Test func theLastLineCountsTheTests() throws {
        let run = try TestRunTests.run(saying: TestRunTests.good)
        #expect(run.status == 0, "\(run.output)")
        #expect(run.output.hasSuffix("\n6 passed, 0 failed, 6 skipped\n"), "\(run.output)")
        #expect(run.output.contains("no root"))
    }

    @Test(arguments: [
        // A test that fails, no test at all, and a process that ends too early, with and without an error.
        (
            "✘ Test a() recorded an issue at a:1:2: 1 == 2\\n↳ details\\n✘ Test a() failed after 1 seconds.\\n✘ Test run with 1 test ",
            1
        ),
        ("✔ Test run with 0 tests in 0 suites passed after 0.1 seconds.", 0), ("◇ Test a() started.", 0), ("◇ Test a() started.", 139),
    ])
    func whatIsNotRightFailsAndIsShown(said: String, status: Int) throws {
        let run = try TestRunTests.run(saying: said, status: status)
        #expect(run.status == 1, "\(run.output)")
        #expect(run.output.hasSuffix(" passed, 3 failed, 0 skipped\n"), "\(run.output)")
        if said.contains("details") { #expect(run.output.contains("1 == 2\n↳ details\n"), "\(run.output)") }
        if said.contains("started") { #expect(run.output.contains("not over: a()"), "\(run.output)") }
    }

    @Test func aSimulatorThatFindsSomethingFails() throws {
        let run = try TestRunTests.run(saying: TestRunTests.good, simulator: "echo violation: two leaders; exit 1")
        #expect(run.status == 1)
        #expect(run.output.contains("violation: two leaders"), "\(run.output)")
        #expect(run.output.hasSuffix("\n6 passed, 1 failed, 6 skipped\n"), "\(run.output)")
    }

    // MARK: The stand-in

    private struct Run {
        let status: Int32
        let output: String
        let selections: [Selection]
    }

    /// Which tests one process was told to run.
    private struct Selection {
        let isFilter: Bool
        let pattern: String

        func selects(_ test: String) throws -> Bool { try test.contains(Regex(pattern)) == isFilter }
    }

    private static func run(saying said: String, status: Int = 0, simulator: String = "exit 0") throws -> Run {
        try withTemporaryFolder { folder in
            let calls = folder.appending(path: "calls")
            let bundle = folder.appending(path: "bundle")
            let simulated = folder.appending(path: "simulator")
            let text = said.replacingOccurrences(of: "\\n", with: "\n")
            try "#!/bin/sh\necho \"$3 $4\" >> '\(calls.path)'\ncat <<'END'\n\(text)\nEND\nexit \(status)\n"
                .write(to: bundle, atomically: true, encoding: .utf8)
            try "#!/bin/sh\n\(simulator)\n".write(to: simulated, atomically: true, encoding: .utf8)
            for file in [bundle, simulated] {
                try FileManager.default.setAttributes([.posixPermissions: 0o700], ofItemAtPath: file.path)
            }
            let process = Process()
            process.executableURL = Repository.url("Tests/run")
            process.arguments = [bundle.path, simulated.path]
            process.environment = ProcessInfo.processInfo.environment.merging(["TMPDIR": folder.path]) { $1 }
            let pipe = Pipe()
            process.standardOutput = pipe
            process.standardError = pipe
            try process.run()
            let output = try pipe.fileHandleForReading.readToEnd() ?? Data()
            process.waitUntilExit()
            let selections = try String(contentsOf: calls, encoding: .utf8).split(separator: "\n").map { line in
                let words = line.split(separator: " ", maxSplits: 1)
                try #require(words.count == 2 && ["--filter", "--skip"].contains(words[0]), "\(line)")
                return Selection(isFilter: words[0] == "--filter", pattern: String(words[1]))
            }
            return Run(status: process.terminationStatus, output: String(decoding: output, as: UTF8.self), selections: selections)
        }
    }

    private static func testTargets(in manifest: String) -> [String] {
        manifest.matches(of: /"([A-Za-z]+Tests)"/).map { String($0.output.1) }.reduce(into: []) { if !$0.contains($1) { $0.append($1) } }
    }
}
