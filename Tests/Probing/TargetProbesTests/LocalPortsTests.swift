import NameResolution
import Testing

@testable import ProbeRuntime

/// With 600 local ports, a server's share is 100.
struct LocalPortsTests {
    private let ports = LocalPorts()

    /// Closes connections at one moment, and returns how many of them may be reset.
    private func resets(of count: Int, at second: Int64, host: UInt8 = 1, port: UInt16 = 80) throws -> Int {
        let server = LocalPorts.Server(address: try #require(NetworkAddress(octets: [127, 0, 0, host])), port: port)
        return (0..<count).count { _ in ports.countClose(to: server, at: second * 1_000_000_000) == .crowded }
    }

    @Test func trialsBeginLongBeforeTheResets() throws {
        ports.setCount(600)
        let server = LocalPorts.Server(address: try #require(NetworkAddress(octets: [127, 0, 0, 1])), port: 80)
        let demands = (0..<101).map { _ in ports.countClose(to: server, at: 0) }
        #expect([LocalPorts.Demand.low, .rising, .crowded].map(demands.firstIndex) == [0, 12, 100])
    }

    @Test func nothingIsResetWhileTheNumberOfPortsIsNotSet() throws { #expect(try resets(of: 30_000, at: 0) == 0) }

    @Test func aServerWithinItsShareIsNeverReset() throws {
        ports.setCount(600)
        #expect(try [0, 60, 120].map { try resets(of: 100, at: $0) } == [0, 0, 0])
    }

    @Test func eachAddressAndPortHasItsOwnShare() throws {
        ports.setCount(600)
        #expect(try resets(of: 101, at: 0) == 1)
        #expect(try (2...51).map { try resets(of: 100, at: 1, host: $0) + resets(of: 100, at: 1, port: UInt16($0)) }.max() == 0)
    }

    @Test func resetsLastUntilAMinuteStaysWithinTheShare() throws {
        ports.setCount(600)
        let minutes = [150, 150, 150, 100, 100]
        #expect(try minutes.enumerated().map { try resets(of: $1, at: Int64($0) * 60) } == [50, 150, 150, 100, 0])
    }

    @Test func aLongPauseEndsTheResets() throws {
        ports.setCount(600)
        #expect(try [0, 120].map { try resets(of: 150, at: $0) } == [50, 50])
    }
}
