import RaftCore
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

    @Test func `the body that has waited longest is next, and delays no ordinary one`() {
        let (budget, now): (MemoryBudget, ContinuousClock.Instant) = (MemoryBudget(bytes: 4 << 20), .now)
        var all: [MemoryBudget.Reservation] = (0..<4).map { _ in MemoryBudget.Reservation(of: budget) }
        #expect(all[3].grow(to: 1 << 20) && !all[0].takeTurn(for: 2 << 20, waitingSince: now))
        #expect(!all[1].takeTurn(for: 1 << 20, waitingSince: now + .seconds(1)) && !all[2].grow(to: 1 << 20) && all[2].grow(to: 100_000))
        all.removeLast(2)
        #expect(all[0].takeTurn(for: 2 << 20, waitingSince: now))
        all = []
        #expect(MemoryBudget.Reservation(of: budget).grow(to: 2 << 20))
    }

    @Test(arguments: [12, 47]) func `ordinary bodies and a large one leave room for each other`(count: Int) {
        let budget = MemoryBudget(bytes: 64 << 20)
        let all = (0..<count + 2).map { _ in MemoryBudget.Reservation(of: budget) }
        #expect(all.dropFirst(2).allSatisfy { $0.grow(to: 1 << 20) })
        #expect(all[0].takeTurn(for: 28 << 20, waitingSince: .now) && all[1].grow(to: 1 << 20) && !all[1].grow(to: 5 << 20))
    }

    @Test func `a cut body decodes to its beginning, and no damage exceeds the limit`() throws {
        var random: RandomSource = RandomSource(seed: 5)
        let plain: [UInt8] = (0..<2_000).map { _ in UInt8(97 + random.next() % 4) }
        let packed: [UInt8] = try gzip(plain)
        for _ in 0..<200 {
            var bytes: [UInt8] = Array(packed.prefix(100 + Int(random.next() % UInt64(packed.count))))
            let decoded: [UInt8] = try #require(ContentCoding.gzip.decode(bytes, limit: 2_000, reserved: nil)?.content?.bytes)
            #expect(decoded[...] == plain.prefix(decoded.count))
            bytes[Int(random.next() % UInt64(bytes.count))] = UInt8(truncatingIfNeeded: random.next())
            #expect(ContentCoding.gzip.decode(bytes, limit: 1_000, reserved: nil)?.content?.bytes.count ?? 0 <= 1_000)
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
