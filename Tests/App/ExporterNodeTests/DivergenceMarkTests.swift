import ClusterHealth
import Foundation
import Glibc
import Logging
import NodeReplica
import StatusDocuments
import Testing

@testable import ExporterNode

/// What a replica that stopped because it differed leaves for the next process.
@Suite struct DivergenceMarkTests {
    private let folder = FileManager.default.temporaryDirectory.appending(path: "divergence-\(UInt64.random(in: 0 ... .max))").path
    private let lines = LogLines()
    private var logger: Logger { lines.logger }

    private func inFolder(_ body: () throws -> Void) throws {
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: folder) }
        try body()
    }

    @Test func onlyAReplicaThatDifferedLeavesAMark() throws {
        try inFolder {
            DivergenceMark.leave(after: NodeFailure.removed, in: folder, logger: logger)
            #expect(DivergenceMark.found(in: folder, of: "a", logger: logger) == nil)
            let before = Date().timeIntervalSince1970
            DivergenceMark.leave(after: NodeFailure.diverged("entry 7: c is up\nnot down", member: "a"), in: folder, logger: logger)
            let mark = try #require(DivergenceMark.found(in: folder, of: "a", logger: logger))
            #expect(mark.reason == "entry 7: c is up\nnot down")
            #expect(abs(Double(mark.at.milliseconds) / 1_000 - before) < 60)
            #expect(lines.all.count == 1 && lines.all[0].hasPrefix("warning this replica stopped at 20"), "\(lines.all)")
        }
    }

    @Test func theLatestDivergenceCounts() throws {
        try inFolder {
            try DivergenceMark(at: WallTime(milliseconds: 1_000), reason: "entry 7: c is up").write(in: folder)
            #expect(DivergenceMark.read(in: folder) == DivergenceMark(at: WallTime(milliseconds: 1_000), reason: "entry 7: c is up"))
            DivergenceMark.leave(after: NodeFailure.diverged("entry 9", member: "a"), in: folder, logger: logger)
            let mark = try #require(DivergenceMark.found(in: folder, of: "a", logger: logger))
            #expect(mark.reason == "entry 9" && mark.at.milliseconds > 1_600_000_000_000)
            // Any other end leaves it as it is.
            DivergenceMark.leave(after: NodeFailure.removed, in: folder, logger: logger)
            #expect(DivergenceMark.read(in: folder) == mark)
            #expect(lines.all.count == 1 && lines.all[0].contains("because it differed from the cluster: entry 9."), "\(lines.all)")
        }
    }

    /// Services wrap the error that ended them, so that it is logged once.
    @Test func aFailureThatAServiceHasReportedLeavesAMark() throws {
        try inFolder {
            let reported = ReportedFailure(NodeFailure.diverged("entry 7", member: "a"), logger)
            DivergenceMark.leave(after: ReportedFailure(reported, logger).cause, in: folder, logger: logger)
            #expect(DivergenceMark.found(in: folder, of: "a", logger: logger)?.reason == "entry 7")
        }
    }

    @Test func aDamagedMarkStillCountsAndSomethingElseOfItsNameDoesNot() throws {
        try inFolder {
            try Data([0xFF, 0x00, 0x20]).write(to: URL(filePath: folder + "/diverged"))
            #expect((DivergenceMark.read(in: folder)?.at.milliseconds ?? 0) > 1_600_000_000_000)
            try FileManager.default.removeItem(atPath: folder + "/diverged")
            #expect(unsafe mkfifo(folder + "/diverged", 0o600) == 0)
            #expect(DivergenceMark.read(in: folder) == nil)
        }
    }

    @Test func aFolderThatCannotBeWrittenEndsNothing() {
        DivergenceMark.leave(after: NodeFailure.diverged("entry 7", member: "a"), in: folder + "/none", logger: logger)
        #expect(DivergenceMark.read(in: folder + "/none") == nil)
        #expect(lines.all.first?.hasPrefix("error \(folder)/none/diverged cannot be written: ") == true)
    }

    // MARK: What a maintenance is asked with

    @Test(arguments: [nil, "", "0", "-5", "2h", "2592001", "99999999999999999999"] as [String?])
    func aTimeThatIsNoneIsNamed(seconds: String?) {
        let error = #expect(throws: HTTPError.self) { try AdminRoutes.maintenance(seconds: seconds, reason: "x") }
        #expect(error?.document.message.hasPrefix("for: \(seconds ?? "nothing") ") == true)
    }

    @Test func aReasonIsNeededAndBoundedAsItWillBeWritten() throws {
        #expect(throws: HTTPError.self) { try AdminRoutes.maintenance(seconds: "60", reason: nil) }
        #expect(throws: HTTPError.self) { try AdminRoutes.maintenance(seconds: "60", reason: "") }
        let longest = String(repeating: "x", count: 200)
        #expect(try AdminRoutes.maintenance(seconds: "60", reason: longest).reason == longest)
        #expect(throws: HTTPError.self) { try AdminRoutes.maintenance(seconds: "60", reason: longest + "x") }
        // Control characters grow when they are escaped: every node must be able to read the entry.
        let controls = String(repeating: "\u{7}", count: 199)
        #expect(throws: HTTPError.self) { try AdminRoutes.maintenance(seconds: "60", reason: controls) }
    }
}
