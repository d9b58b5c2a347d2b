import CommandFixtures
import CommandParsing
import Testing

@testable import OperatorCommands

/// Commands that ask a web port with TLS or a password.
@Suite struct SecuredNodeTests {
    @Test(arguments: [400, 401]) func `a port that wants more says so`(status: Int) throws {
        let node = try AskedNode.at(url: "http://127.0.0.1:10310")
        let message = StatusUnavailable(node: node, outcome: .responded(status: status, body: [])).description
        #expect(message.hasPrefix("http://127.0.0.1:10310: wants " + (status == 400 ? "TLS;" : "a password;")))
        #expect(message.contains("--storage.path"))
    }

    @Test(arguments: [
        (HTTPOutcome.failed("Connection refused"), "no node responds there. --url or --storage.path says where another one is"),
        (.failed("no response"), "no response"), (.responded(status: 200, body: []), "something other than quorum-exporter responds there"),
        (.responded(status: 502, body: []), "responds with 502"),
        (.responded(status: 503, body: []), "responds with 503, as a node does that has too many requests; try again"),
    ]) func `a node that gives no status is named as it was typed`(outcome: HTTPOutcome, text: String) throws {
        let node = try AskedNode.at(url: "127.0.0.1:10310")
        #expect(StatusUnavailable(node: node, outcome: outcome).description == "127.0.0.1:10310: " + text)
    }

    @Test func `a storage path leads to its socket and nowhere else`() throws {
        let scratch = try Scratch()
        func problem(_ flags: String...) throws -> String {
            let command = try StatusCommand.parse(flags + ["--storage.path", scratch.path])
            let error = #expect(throws: (any Error).self) { try command.run() }
            return error.map { CommandExit($0).message } ?? ""
        }
        #expect(try problem().hasPrefix("\(scratch.path)/admin.sock: no node listens there"))
        #expect(try problem("--url", "http://127.0.0.1:1").contains("give one"))
    }
}
