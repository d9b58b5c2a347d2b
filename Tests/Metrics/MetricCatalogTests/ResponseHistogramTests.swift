import ClusterHealth
import Testing

@Suite struct ResponseHistogramTests {
    private func milliseconds(_ numbers: [Int]) -> [Duration] { numbers.map { .milliseconds($0) } }

    private static func list(upTo last: Int) -> String { (1...last).map { "\($0)ms" }.joined(separator: ",") }

    static let values: [(String, [Int])] = [
        ("true", [5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000]), ("False", []), ("100ms,300ms,1s", [100, 300, 1_000]),
        ("1ms, 1.5s , 1h", [1, 1_500, 3_600_000]), (list(upTo: 20), Array(1...20)),
    ]
    static let wrongValues: [String] = [
        "", "yes", "0.1", "1s,100ms", "1s,1000ms", "0s,1s", "1s,", ",1s", "1s 2s", "0.5ms", "-1s", "61m", "1s,+Inf", "true,1s",
        list(upTo: 21),
    ]

    @Test(arguments: values)
    func aValueGivesItsBounds(text: String, expected: [Int]) {
        #expect(ResponseHistogram.bounds(in: text) == milliseconds(expected))
    }

    @Test(arguments: wrongValues)
    func aWrongValueHasNoBounds(text: String) {
        #expect(ResponseHistogram.bounds(in: text) == nil)
    }

    @Test func aTimeoutIsAboveEveryBoundAndAnotherFailureIsNowhere() {
        var histogram = ResponseHistogram(bounds: milliseconds([100, 10_000]))
        let probes: [CountedProbe] = [.success(.milliseconds(100)), .success(.milliseconds(101)), .timeout(.seconds(2)), .failure]
        for probe in probes { histogram.count(probe) }
        #expect(histogram.counts == [1, 1, 1] && histogram.sum == .milliseconds(2_201))
    }

    /// Each series is compared with its last value, also after a time in which its bound was missing.
    @Test(arguments: UInt64(0)..<20) func eachSeriesRisesByItsResponsesThroughAnyChangeOfBounds(seed: UInt64) {
        var state: UInt64 = seed
        func number(below limit: UInt64) -> UInt64 {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return (state >> 33) % limit
        }
        var histogram = ResponseHistogram(bounds: [])
        var expected: [Duration: UInt64] = [:]
        for _ in 0..<30 {
            let bounds = milliseconds((1...20).filter { _ in number(below: 2) == 0 })
            histogram.use(bounds)
            var cumulative: UInt64 = 0
            for (bound, count) in zip(bounds + [.seconds(1)], histogram.counts) {
                cumulative += count
                #expect(cumulative == expected[bound, default: cumulative])
                expected[bound] = cumulative
            }
            for _ in 0..<10 {
                let duration = Duration.milliseconds(number(below: 25))
                histogram.count(.success(duration))
                for bound in Array(expected.keys) where duration <= bound { expected[bound, default: 0] += 1 }
            }
        }
    }

    @Test func endlessNewBoundsEndInAReset() {
        var histogram = ResponseHistogram(bounds: [.milliseconds(1)])
        histogram.count(.timeout(.seconds(1)))
        for bound in 2...60 { histogram.use([.milliseconds(bound)]) }
        #expect(histogram.counts == [0, 1])
        histogram.use([.seconds(1)])
        #expect(histogram == ResponseHistogram(bounds: [.seconds(1)]))
    }
}
