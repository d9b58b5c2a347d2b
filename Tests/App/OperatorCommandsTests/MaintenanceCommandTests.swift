import CommandFixtures
import CommandParsing
import StatusDocuments
import Testing

@testable import OperatorCommands

@Suite struct MaintenanceCommandTests {
    @Test(arguments: [("1s", 1), ("90m", 5_400), ("2h", 7_200), ("1d12h", 129_600), ("30d", 2_592_000)])
    func `a duration is read as Prometheus writes it`(text: String, seconds: Int64) throws {
        #expect(try MaintenanceCommand.seconds(text) == seconds)
    }

    @Test(arguments: ["", "0s", "500ms", "31d", "2", "two hours", "-1h", "999999999d", "2h\n"])
    func `any other duration is refused and named`(text: String) {
        let refusal = "--for: \"\(text.printable)\" is no duration from 1s to 30d, such as 30m or 2h"
        #expect { try MaintenanceCommand.seconds(text) } throws: { "\($0)".contains(refusal) }
    }

    @Test func `what is missing is named before anything is asked`() throws {
        #expect(throws: (any Error).self) { try MaintenanceCommand.parseAsRoot(["on", "c", "--for", "2h"]) }
        #expect(throws: (any Error).self) { try MaintenanceCommand.parseAsRoot(["on", "c", "--reason", "new disk"]) }
        #expect(throws: (any Error).self) { try MaintenanceCommand.parseAsRoot(["on", "c", "--for", "2h", "--reason", ""]) }
        #expect(try MaintenanceCommand.parseAsRoot(["on", "c", "--for", "2h", "--reason", "new disk"]) is MaintenanceCommand.On)
    }

    @Test func `a name or labels say what is set aside`() throws {
        let more = ["--for", "2h", "--reason", "new switch"]
        let rack = try #require(
            try MaintenanceCommand.parseAsRoot(["on", "--label", "rack=r7", "--label", "job=db"] + more) as? MaintenanceCommand.On)
        #expect(try rack.chosen.query().map { "\($0)=\($1 ?? "")" } == ["label=rack:r7", "label=job:db"])
        let one = try #require(try MaintenanceCommand.parseAsRoot(["off", "c"]) as? MaintenanceCommand.Off)
        #expect(try one.chosen.query().map { "\($0)=\($1 ?? "")" } == ["member=c"])
        for wrong in [["on"], ["on", "c", "--label", "rack=r7"], ["on", "--label", "r7"]] {
            #expect(throws: (any Error).self) {
                try (MaintenanceCommand.parseAsRoot(wrong + more) as? MaintenanceCommand.On)?.chosen.query()
            }
        }
    }

    @Test func `who is in maintenance is listed, and seen among the members and in the status`() {
        var one = status("a", role: "leader", leader: "a")
        #expect(MaintenanceCommand.lines(one) == ["nothing is in maintenance"])
        let maintenance = MaintenanceDocument(until: Timestamp(milliseconds: 0), reason: "new disk\u{1b}[2J")
        one.members = ["a", "c"].map {
            MemberDocument(
                member: $0, id: $0, role: "voter", address: "127.0.0.1:1", webURL: "http://\($0)",
                maintenance: $0 == "c" ? maintenance : nil)
        }
        #expect(
            MaintenanceCommand.lines(one) == [
                "NAME  UNTIL                     REASON", #"c     1970-01-01T00:00:00.000Z  new disk\u001b[2J"#,
            ])
        let lines = ClusterText(status: one, view: nil, colour: TextColour(isOn: false), nowMilliseconds: 0).summary
        #expect(lines.contains { $0.hasSuffix(#"Until 1970-01-01T00:00:00.000Z: new disk\u001b[2J."#) }, "\(lines)")
    }
}
