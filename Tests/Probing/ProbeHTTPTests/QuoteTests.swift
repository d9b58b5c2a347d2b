import ProbeRuntime
import Testing

@Suite struct QuoteTests {
    @Test func noCutOfAResponseShowsAPassword() {
        for length in 0..<70 {
            #expect(!ProbeResult.quote((String(repeating: " ", count: length) + "redis://me:ZZZZZZZZ@db").utf8).contains("Z"))
        }
        #expect(ProbeResult.quote([0xFF, 0x3D] as [UInt8]) == #""\xff=""#)
    }
}
