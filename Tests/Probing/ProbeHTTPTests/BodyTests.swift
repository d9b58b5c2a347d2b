import Testing
import Zlib

@testable import ProbeHTTP

struct BodyTests {
    @Test func hugeBodiesLeaveMemoryForOrdinaryOnesAndGiveItBack() {
        let budget = MemoryBudget(bytes: 4 << 20)
        func body(_ count: Int) -> ResponseBody {
            var body = ResponseBody(limit: .max, keptIn: budget)
            body.append(ArraySlice(repeating: 0, count: count))
            return body
        }
        for _ in 0..<2 {
            let bodies = [1 << 20, 1 << 20, 1 << 20, 100_000].map(body)
            #expect(bodies.map { $0.content != nil } == [true, true, false, true] && bodies[2].length == 1 << 20)
        }
    }

    @Test func aBombIsInflatedInStepsAndOnlyUpToTheLimit() throws {
        var body = ResponseBody(limit: 150_000, compression: .gzip)
        body.append(ArraySlice(try gzip(Array(repeating: 0, count: 1 << 20))))
        var lengths: [Int] = []
        while body.hasBacklog, !body.exceedsLimit {
            try body.step()
            lengths.append(body.length)
        }
        #expect(lengths == [65_536, 131_072, 150_000] && body.content == nil)
    }
}
