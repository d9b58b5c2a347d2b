import CommandFixtures
import CommandParsing
import Foundation
import Glibc
import Testing

@testable import DemoCluster
@testable import OperatorCommands

/// The servers that the demo's nodes watch, in a process of their own.
@Suite struct DemoServersProcessTests {
    /// Whether a server listens. It accepts connections and says nothing.
    private static func listens(_ address: String, _ port: UInt16) throws -> Bool {
        let request = HTTPRequest(endpoint: HTTPEndpoint(origin: "http://\(address):\(port)"), path: "/")
        return HTTPFetch.all([request], within: 10) != [.failed("Connection refused")]
    }

    @Test func `a server is down exactly while the last order names it, and all end with the orders`() async throws {
        let scratch = try Scratch()
        await #expect(processExitsWith: .exitCode(7)) { [list = scratch.path + "/new/servers.json" as String] in
            var orders: [CInt] = [-1, -1]
            try #require(unsafe pipe(&orders) == 0 && dup2(orders[0], 0) == 0)
            Thread.detachNewThread {
                do {
                    try DemoServersCommand.parse([list]).run()
                    exit(7)
                } catch {
                    exit(1)
                }
            }
            try #require(eventually { FileManager.default.fileExists(atPath: list) })
            let text = try String(contentsOfFile: list, encoding: .utf8)
            let port = try #require(text.firstMatch(of: /127\.77\.1\.1:(\d+)"/).flatMap { UInt16($0.1) })
            let servers = [("r1-01", "127.77.1.1"), ("r1-02", "127.77.1.2"), ("r7-20", "127.77.7.20"), ("r10-17", "127.77.10.17")]
            for broken in [[], ["r1-01", "r10-17"], ["r1-02", "r10-17"], ["r10-17"], [], ["r7-20"], []] {
                try #require(SystemCalls.write(broken.joined(separator: " ") + "\n", to: orders[1]))
                let expected = servers.map { !broken.contains($0.0) }
                func found() throws -> [Bool] { try servers.map { try DemoServersProcessTests.listens($0.1, port) } }
                try #require(eventually { (try? found()) == expected }, "\(broken)")
            }
            close(orders[1])
            sleep(30)
            exit(2)
        }
    }
}
