import CommandFixtures
import StatusDocuments
import Testing

@testable import OperatorCommands

/// Commands that change the cluster: as they are typed, and as the node gets them.
@Suite struct ChangingCommandTests {
    private let scratch: Scratch

    init() throws { scratch = try Scratch() }

    private static let commands: [(words: String, request: String)] = [
        ("members add d d.example:1", "POST /api/v1/members?member=d&address=d.example%3A1"),
        ("members promote d", "POST /api/v1/members/promote?member=d"), ("members demote d", "POST /api/v1/members/demote?member=d"),
        ("members remove d", "DELETE /api/v1/members?member=d"),
        ("members replace c d.example:1", "POST /api/v1/members/replace?member=c&address=d.example%3A1"),
        ("members replace c d.example:1 --with d", "POST /api/v1/members/replace?member=c&address=d.example%3A1&with=d"),
        ("transfer-leadership", "POST /api/v1/leadership"), ("transfer-leadership --to b", "POST /api/v1/leadership?to=b"),
        ("maintenance on c --for 2h --reason disk", "POST /api/v1/members/maintenance?member=c&for=7200&reason=disk"),
        (
            "maintenance on --label rack=r7 --label job=db --for 1m --reason disk",
            "POST /api/v1/members/maintenance?label=rack%3Ar7&label=job%3Adb&for=60&reason=disk"
        ), ("maintenance off c", "DELETE /api/v1/members/maintenance?member=c"),
        ("maintenance off --label rack=r7", "DELETE /api/v1/members/maintenance?label=rack%3Ar7"),
    ]

    @Test(arguments: commands) func eachCommandAsksForWhatItSays(words: String, request: String) async throws {
        let socket = scratch.path + "/admin.sock"
        let node = try AnsweringNode(at: socket, ["": OutcomeDocument(message: "it is done", index: 7)], requests: 1)
        let typedWords = words.split(separator: " ").map { String($0) } + ["--timeout", "7", "--storage.path", scratch.path]
        #expect(try await typed(typedWords) == ["it is done (committed at index 7)"])
        #expect(node.asked == [request] && node.timeouts == ["7.0"])
    }

    /// A script goes on only where the command has done its work.
    @Test func aCommandThatIsNotDoneFails() async throws {
        let socket = scratch.path + "/admin.sock"
        let promote = ["members", "promote", "d", "--admin.socket", socket]
        let nobody = try await typed(promote)
        #expect(nobody.count == 2 && nobody[0].hasPrefix("\(socket): no node listens there") && nobody[1] == "ends with 1", "\(nobody)")
        _ = try AnsweringNode(at: socket, [:], requests: 1)
        #expect(try await typed(promote) == ["\(socket): responds with 404; is it a node of this version?", "ends with 1"])
    }
}
