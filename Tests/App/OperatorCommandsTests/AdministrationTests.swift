import CommandParsing
import StatusDocuments
import Testing

@testable import OperatorCommands

@Suite struct AdministrationTests {
    private func socket(_ path: String = "/s") throws -> AskedNode {
        AskedNode(name: path, endpoint: try HTTPEndpoint.socket(path: path), path: "", isSocket: true)
    }

    private func failure(_ outcome: HTTPOutcome) throws -> String {
        do {
            return "done: " + (try Administration.line(outcome, of: try socket()))
        } catch let error as CommandFailure {
            return error.description
        }
    }

    private func answer(_ status: Int, _ json: String) -> HTTPOutcome { .responded(status: status, body: Array(json.utf8)) }

    @Test func `what was done is said with its index`() throws {
        let node = try socket()
        #expect(
            try Administration.line(answer(200, #"{"message":"c is removed","index":7}"#), of: node)
                == "c is removed (committed at index 7)")
        #expect(try Administration.line(answer(200, #"{"message":"b leads"}"#), of: node) == "b leads")
    }

    @Test func `a refusal is the node's own line`() throws {
        #expect(try failure(answer(409, #"{"error":"refused","message":"c is a voter already"}"#)) == "c is a voter already")
        #expect(try failure(answer(404, "not found")) == "/s: responds with 404; is it a node of this version?")
    }

    @Test(arguments: [
        "no response", "the connection closed within the response", "Connection reset by peer", "Broken pipe",
    ]) func `when the request may have arrived, it is not known whether it was done`(reason: String) throws {
        #expect(try failure(.failed(reason)) == "/s: \(reason); \(Administration.unknown)")
    }

    @Test func `when nobody was there, nothing was done, and it says what to look for`() throws {
        for reason in ["No such file or directory", "Connection refused"] {
            #expect(try failure(.failed(reason)).contains("/s: no node listens there"))
        }
        #expect(try failure(.failed("Permission denied")).contains("only the user that runs the node"))
        for reason in ["Socket operation on non-socket", "Not a directory", "Resource temporarily unavailable"] {
            #expect(try failure(.failed(reason)) == "/s: \(reason)")
        }
    }

    @Test func `each reason why no node is reached has its hint`() throws {
        let socket = try socket()
        let url = AskedNode(name: "http://a", endpoint: .loopback(port: 1), path: "", isSocket: false)
        let running = "/s: no node listens there; is it running, and are --storage.path or --admin.socket those of 'serve'?"
        let elsewhere = "http://a: no node responds there. --url or --storage.path says where another one is"
        let reasons = [
            ("No such file or directory", running, "http://a: No such file or directory"), ("Connection refused", running, elsewhere),
            (
                "Permission denied", "/s: Permission denied: only the user that runs the node may use its socket",
                "http://a: Permission denied"
            ), ("No route to host", "/s: No route to host", "http://a: No route to host"),
        ]
        for (reason, behindSocket, atURL) in reasons {
            #expect(socket.explanation(of: reason) == behindSocket && url.explanation(of: reason) == atURL)
            #expect(AskedNode.isUnreached(reason) == (reason != "No route to host"))
        }
    }

    @Test func `a query has only what was given`() {
        #expect(Administration.query([("a", nil)]) == "" && Administration.query([]) == "")
        #expect(Administration.query([("a", nil), ("b", "1 2"), ("c", nil), ("b", "")]) == "?b=1%202&b=")
    }

    @Test func `an answer that is none of a node's leaves it open`() throws {
        #expect(try failure(answer(200, "hello")).contains(Administration.unknown))
    }

    @Test func `names are escaped in the query`() {
        for same in ["a-b_c.9", "azAZ09"] { #expect(Words.percentEncoded(same) == same) }
        #expect(Words.percentEncoded("@[`{/:~+%") == "%40%5B%60%7B%2F%3A%7E%2B%25")
        #expect(Words.percentEncoded("a b&c=ä") == "a%20b%26c%3D%C3%A4")
    }

    @Test func `the socket is the one of the flag, of the folder, of the environment, or of the default folder`() {
        func path(_ socket: String?, _ storage: String?, _ environment: [String: String] = [:], folders: [String] = []) -> String {
            NodeOptions.socketPath(adminSocket: socket, storagePath: storage, environment, exists: folders.contains)
        }
        let both = ["QUORUM_ADMIN_SOCKET": "/e/s", "QUORUM_STORAGE_PATH": "/e"]
        #expect(path("/r/s", "/x", both) == "/r/s")
        #expect(path(nil, "/x/", both) == "/x/admin.sock")
        #expect(path(nil, nil, both) == "/e/s")
        #expect(path(nil, nil, ["QUORUM_ADMIN_SOCKET": "", "QUORUM_STORAGE_PATH": "/e"]) == "/e/admin.sock")
        #expect(path(nil, nil) == "data/admin.sock")
        #expect(path(nil, nil, folders: ["/var/lib/quorum-exporter"]) == "/var/lib/quorum-exporter/admin.sock")
        #expect(path(nil, nil, folders: ["/var/lib/quorum-exporter", "data/"]) == "data/admin.sock")
    }

    @Test func `a socket's path must fit`() throws {
        let long = #expect(throws: HTTPEndpoint.Unusable.self) { try HTTPEndpoint.socket(path: String(repeating: "x", count: 108)) }
        #expect(long?.description.hasSuffix("x: has 108 bytes, a socket's path has 1 to 107") == true)
        #expect(throws: HTTPEndpoint.Unusable.self) { try HTTPEndpoint.socket(path: "") }
        _ = try HTTPEndpoint.socket(path: String(repeating: "x", count: 107))
    }

    @Test func `a question that is not answered changes nothing, so no outcome is unknown`() throws {
        for outcome in [HTTPOutcome.failed("no response"), answer(200, "hello")] {
            let failure = try #require(
                #expect(throws: CommandFailure.self) { try Administration.document(StatusDocument.self, outcome, of: try socket()) })
            #expect(failure.description.hasPrefix("/s: ") && !failure.description.contains("unknown"), "\(failure)")
        }
    }

    @Test func `a command waits ten seconds, or from one to sixty`() throws {
        #expect(try TimeLimit.parse([]).timeout == 10)
        for seconds in ["1", "60"] { #expect(try TimeLimit.parse(["--timeout", seconds]).timeout == Double(seconds)) }
        for seconds in ["0.9", "60.1", "nan"] { #expect(throws: (any Error).self) { try TimeLimit.parse(["--timeout", seconds]) } }
    }

    @Test func `a new member's address has a host and a port`() {
        func problems(_ address: String) -> [String] {
            ["add", "replace"].compactMap { command in
                do {
                    _ = try MembersCommand.parseAsRoot([command, "n", address])
                    return nil
                } catch {
                    return CommandExit(error).message
                }
            }
        }
        for address in ["n.example:65535", "10.0.0.1:1", "[::1]:1"] { #expect(problems(address) == []) }
        for address in ["", "n", ":1", "n:", "n:0", "n:65536", "n:1/", "n:1/x", "http://n:1", "::1", "[::1]", "fd00::1:10311", "0.0.0.0:1"]
        {
            #expect(problems(address).count { $0.hasPrefix("\"\(address)\" is not host:port: it ") } == 2)
        }
    }
}
