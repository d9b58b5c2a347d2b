import Testing

@testable import MetricsServer

@Suite struct ConnectionStateTests {
    private let limits = ConnectionState.Limits(request: 10, stall: 30, responseTime: 60, idle: 300, linger: 2)

    @Test func `a mute connection is cut off after the request's limit`() {
        var state = ConnectionState(limits: limits, now: 0)
        #expect(state.check(unsent: 0, now: 9) == nil)
        #expect(state.check(unsent: 0, now: 10) == .slowRequest)
    }

    @Test func `bytes do not extend a request's limit`() {
        var state = ConnectionState(limits: limits, now: 0)
        for now in Int64(1)...9 { state.bytesArrived(now: now) }
        #expect(state.check(unsent: 0, now: 10) == .slowRequest)
    }

    @Test func `a handler may take its time`() {
        var state = ConnectionState(limits: limits, now: 0)
        state.requestEnded()
        #expect(state.check(unsent: 0, now: 100_000) == nil)
    }

    @Test func `idle time counts from the last response`() {
        var state = ConnectionState(limits: limits, now: 0)
        state.requestEnded()
        state.responseBegan(now: 50)
        state.responseEnded(closes: false, now: 55)
        #expect(state.check(unsent: 0, now: 354) == nil)
        #expect(state.check(unsent: 0, now: 355) == .idle)
        state.bytesArrived(now: 356)
        #expect(state.check(unsent: 0, now: 365) == nil)
        #expect(state.check(unsent: 0, now: 366) == .slowRequest)
    }

    @Test func `a response must move, and must end`() {
        var state = ConnectionState(limits: limits, now: 0)
        state.requestEnded()
        state.responseBegan(now: 0)
        #expect(state.check(unsent: 100, now: 1) == nil)
        #expect(state.check(unsent: 100, now: 30) == nil)
        #expect(state.check(unsent: 100, now: 31) == .stalledResponse)
        #expect(state.check(unsent: 99, now: 32) == nil)
        #expect(state.check(unsent: 98, now: 60) == .slowResponse)
    }

    @Test func `a client that does not close is waited for shortly`() {
        var state = ConnectionState(limits: limits, now: 0)
        state.requestEnded()
        state.responseBegan(now: 0)
        state.responseEnded(closes: true, now: 1)
        #expect(state.check(unsent: 0, now: 2) == nil)
        #expect(state.check(unsent: 0, now: 3) == .lingering)
    }

    @Test func `a connection is of no use from its opening or its last answer on, whatever it drips`() {
        var state = ConnectionState(limits: limits, now: 1)
        state.bytesArrived(now: 5)
        #expect(state.idleSince == 1)
        state.requestEnded()
        #expect(state.idleSince == nil)
        state.responseBegan(now: 6)
        #expect(state.idleSince == 6)
        state.responseMoved(now: 7)
        #expect(state.idleSince == 7)
        state.responseEnded(closes: false, now: 8)
        state.bytesArrived(now: 9)
        #expect(state.idleSince == 8)
    }
}
