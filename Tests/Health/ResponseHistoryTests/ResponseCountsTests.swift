import ClusterHealth
import Foundation
import RaftCore
import StatusDocuments
import Testing

@testable import ResponseHistory

private struct SeededNumbers: RandomNumberGenerator {
    var source: RandomSource

    mutating func next() -> UInt64 { source.next() }
}

func counts(_ probes: [CountedProbe]) -> ResponseCounts {
    var counts = ResponseCounts()
    for probe in probes { counts.add(probe) }
    return counts
}

private func prober(milliseconds: Int, timeouts: UInt32 = 0, refusals: UInt32 = 0) throws -> ResponseFigures {
    var counts = ResponseCounts()
    counts.add(.success(.milliseconds(milliseconds)), times: 100 - timeouts - refusals)
    counts.add(.timeout(.seconds(5)), times: timeouts)
    counts.add(.failure, times: refusals)
    return try #require(counts.figures)
}

@Suite struct ResponseCountsTests {
    @Test(arguments: 1...200 as ClosedRange<UInt64>) func `the percentiles of packed sums are within a tenth of the exact ones`(
        seed: UInt64
    ) throws {
        var random = SeededNumbers(source: RandomSource(seed: seed))
        let modes = (0..<Int.random(in: 1...3, using: &random)).map { _ in Double.random(in: 10...24, using: &random) }
        let spread = Double.random(in: 0...2, using: &random)
        let timeoutShare = seed % 4 == 0 ? Double.random(in: 0...0.7, using: &random) : 0
        var exact: [Double] = []
        var sum = ResponseCounts()
        for _ in 0..<Int.random(in: 1...8, using: &random) {
            var hour = counts([.failure])
            for _ in 0..<Int.random(in: 1...150, using: &random) {
                let nanoseconds = exp(modes[Int.random(in: modes.indices, using: &random)] + spread * .random(in: -1...1, using: &random))
                let isTimeout = Double.random(in: 0..<1, using: &random) < timeoutShare
                hour.add(isTimeout ? .timeout(.milliseconds(1)) : .success(.nanoseconds(Int64(nanoseconds))))
                exact.append(isTimeout ? .infinity : nanoseconds / 1e9)
            }
            var bytes: [UInt8] = []
            hour.pack(into: &bytes)
            var reader = PackedReader(bytes)
            var unpacked = ResponseCounts()
            unpacked.add(from: &reader)
            #expect(unpacked == hour && reader.isAtEnd && !reader.isDamaged)
            reader = PackedReader(bytes)
            if seed % 2 == 0 { sum.add(unpacked) } else { sum.add(from: &reader) }
        }
        exact.sort()
        let figures = try #require(sum.figures)
        for (share, percentile) in [(50, figures.p50), (95, figures.p95)] {
            let truth = exact[(exact.count * share + 99) / 100 - 1]
            #expect(truth.isInfinite ? percentile == .timeout : abs(try #require(percentile.seconds) / truth - 1) < 0.1)
        }
    }

    @Test func `a timeout is slower than all, and another failure has no time`() throws {
        let slow = try #require(ResponseTimesDocument(try prober(milliseconds: 95, timeouts: 13)))
        #expect(slow.p50Seconds == 0.103 && slow.p95Seconds == nil && slow.p95IsTimeout == true && slow.failedRatio == 0.13)
        let refusing = try #require(ResponseTimesDocument(try prober(milliseconds: 95, refusals: 13)))
        #expect(refusing.p95Seconds == 0.103 && refusing.p95IsTimeout == nil && refusing.failedRatio == 0.13)
        #expect(ResponseTimesDocument(try prober(milliseconds: 95, refusals: 100)) == ResponseTimesDocument(probes: 100, failedRatio: 1))
        #expect(ResponseTimesDocument(ResponseCounts().figures) == nil)
    }

    @Test func `one bad link spoils no median, and of two the worse counts`() throws {
        let (good, slow, bad) = (try prober(milliseconds: 95), try prober(milliseconds: 400), try prober(milliseconds: 95, timeouts: 60))
        let ofThree = try #require(ResponseTimesDocument(medianOf: [bad, good, good]))
        #expect(ofThree.p50Seconds == 0.103 && ofThree.p95Seconds == 0.103 && ofThree.failedRatio == 0 && ofThree.probes == 300)
        #expect(ResponseTimesDocument(medianOf: [good, bad])?.p50IsTimeout == true)
        #expect(ResponseTimesDocument(medianOf: [slow, good])?.p50Seconds == slow.p50.seconds)
        #expect(ResponseTimesDocument(medianOf: [try prober(milliseconds: 1, refusals: 100), good])?.p50Seconds == 0.103)
    }

    @Test(arguments: 1...300 as ClosedRange<UInt64>) func `queries and replies survive packing, and any bytes are safe`(seed: UInt64) throws
    {
        var random = SeededNumbers(source: RandomSource(seed: seed))
        let now = WallTime(milliseconds: 1_800_000_000_000)
        let targets = (0..<Int.random(in: 1...20, using: &random)).map { _ in TargetID(.random(in: 0 ... .max, using: &random)) }
        let query = try #require(ResponseQuery.pages(of: targets, ranges: Hours.steps(of: .quarter, at: now)).first)
        #expect(ResponseQuery(packed: query.packed) == query)
        let figures = try prober(milliseconds: Int(seed), timeouts: 7)
        let reply = ResponseReply(figures: (0..<query.targets.count * 90).map { $0 % 3 == 0 ? nil : figures })
        #expect(ResponseReply(packed: reply.packed, to: query) == reply && ResponseReply(packed: reply.packed.dropLast(), to: query) == nil)
        let noise = (0..<Int.random(in: 0...40, using: &random)).map { _ in UInt8.random(in: 0...(seed % 2 == 0 ? 5 : 255), using: &random)
        }
        var reader = PackedReader(noise)
        var sum = ResponseCounts()
        sum.add(from: &reader)
        sum.add(.success(.seconds(1)))
        #expect(sum.figures != nil && ResponseQuery(packed: noise).map { ResponseQuery(packed: $0.packed) == $0 } != false)
        #expect(SeriesIndex(packed: noise)?.listed.count ?? 0 <= noise.count)
    }
}
