import ExporterConfiguration
import Foundation
import Glibc
import Logging
import Testing

@testable import ExporterNode

@Suite struct NodeLogTests {
    @Test func aLineStaysOneLineAndText() {
        let logfmt = NodeConfiguration.Log.Format.logfmt
        #expect(logfmt.logfmt(("peer", "a-1")) == "peer=a-1")
        #expect(logfmt.logfmt(("msg", "say \"hi\"\n\t\\")) == #"msg="say \"hi\"\n\t\\""#)
        #expect(logfmt.logfmt(("msg", "x\u{1B}[2J")) == #"msg="x\u001b[2J""#)
        #expect(logfmt.logfmt(("msg", "x\u{9B}2J")) == #"msg="x\u009b2J""#)
        #expect(logfmt.json(("msg", "\u{202E}x\u{85}")) == #""msg":"\u202ex\u0085""#)
    }

    /// The lines of a log that a body writes to.
    private func lines(_ flags: [String], _ body: (NodeLog) -> Void) throws -> [String] {
        let path = FileManager.default.temporaryDirectory.appending(path: "quorum-log-\(UUID().uuidString)").path
        let file = unsafe open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)
        defer {
            close(file)
            _ = unsafe unlink(path)
        }
        let log = NodeLog(try NodeConfiguration.load(arguments: flags, environment: [:], hostName: "box").log, descriptor: file)
        body(log)
        log.output.flush(within: .seconds(30))
        return try String(contentsOfFile: path, encoding: .utf8).split(separator: "\n").map(String.init)
    }

    /// A notice is shown as `info`.
    private static let shown = ["debug debug", "info info", "info notice", "warn warning", "error error"]

    @Test(arguments: [("debug", 5), ("info", 4), ("warn", 2), ("error", 1)])
    func theLogLeavesOutWhatIsBelowItsOwnLevel(level: String, count: Int) throws {
        let lines = try lines(["--log.format=json", "--log.level=\(level)"]) { log in
            for level in Logger.Level.allCases { log.makeLogger().log(level: level, "\(level)", metadata: ["k": "v"]) }
        }.map { try JSONDecoder().decode([String: String].self, from: Data($0.utf8)) }
        let expected = NodeLogTests.shown.suffix(count)
        #expect(lines.map { "\($0["level"] ?? "") \($0["msg"] ?? "")" } == Array(expected))
        #expect(lines.allSatisfy { $0["k"] == "v" && $0["ts"] != nil })
    }

    @Test func aNewLevelReachesTheLoggersThatExist() throws {
        let lines = try lines([]) { log in
            let logger = log.makeLogger()
            logger.debug("before")
            log.level = .debug
            logger.debug("after")
        }
        #expect(lines.map { $0.split(separator: " ").last } == ["msg=after"])
    }

    @Test func theFieldsOfAMessageFollowItByTheirNames() throws {
        let lines = try lines([]) { log in
            var logger = log.makeLogger()
            logger.metadata["b"] = "old"
            logger.metadata["c"] = "3"
            logger.warning("two words", metadata: ["error": "why", "b": "2", "a": ""])
        }
        #expect(lines.first?.hasPrefix("ts=") == true)
        #expect(lines.first?.hasSuffix(#"Z level=warn msg="two words" a="" b=2 c=3 error=why"#) == true, "\(lines)")
    }
}
