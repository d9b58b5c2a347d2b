import ClusterHealth
import RaftCore
import Testing

@testable import ProbeScheduling

/// One prober's opinion of a target's certificates.
struct CertificateWarningTests {
    private struct Site {
        var quality: TargetQuality = TargetQuality()
        var now: MonotonicInstant = MonotonicInstant(nanoseconds: 0)

        /// - Parameter days: how long the certificate of each probe lasts; nil for a probe that fails without one.
        /// - Returns: whether it raises the warning after each probe; nil without an opinion.
        mutating func show(_ days: [Int64?], every interval: Duration) -> [Bool?] {
            days.map { days in
                now = now + interval
                let one = days.map { ShownCertificates.One(expiry: $0 * 86_400) }
                let shown = one.map { ShownCertificates(earliest: $0, mostUrgent: $0, warningTime: $0.expiry - 14 * 86_400) }
                let facts = ProbeFacts(duration: .zero, certificates: shown)
                quality.record(facts, isSuccess: days != nil, isRegular: true, isExcused: false, isLost: false, at: now)
                let opinion: WarningOpinion = quality.opinion(stage: nil, at: now)
                return opinion.raises.contains(.certificate) ? true : opinion.clears.contains(.certificate) ? false : nil
            }
        }
    }

    private func renewed(_ count: Int) -> [Int64?] { Array(repeating: 90, count: count) }

    @Test(arguments: [(1, 60), (60, 10), (86_400, 1)])
    func `a renewal ends the warning after a minute and ten probes, or after a day`(seconds: Int, probes: Int) {
        var site: Site = Site()
        #expect(site.show([13, nil], every: .seconds(0)) == [true, true])
        #expect(site.show(renewed(100), every: .seconds(seconds)).firstIndex(of: false) == probes - 1)
    }

    @Test(arguments: [5, 15, 60] as [Int], [2, 4, 8] as [UInt64])
    func `servers that show two certificates in turn give one warning, until the old one is gone`(seconds: Int, servers: UInt64) {
        var site: Site = Site()
        var random: RandomSource = RandomSource(seed: servers)
        let days: [Int64?] = [90, 13] + (0..<500).map { _ in random.number(below: servers) == 0 ? 13 : 90 } + [13, 90]
        #expect(site.show(days, every: .seconds(seconds)).dropFirst().allSatisfy { $0 == true })
        #expect(site.quality.certificate.alternating?.earliest.expiry == Int64(13 * 86_400))
        #expect(site.show(renewed(120), every: .seconds(seconds)).last == false)
        #expect(site.quality.certificate.alternating == nil)
    }

    @Test func `a restarted prober does not end the warning at its first good certificate`() {
        var site: Site = Site()
        #expect(site.show(renewed(10), every: .seconds(60)) == Array(repeating: nil, count: 9) + [false])
    }

    @Test func `a lower threshold ends the warning at once`() {
        var site: Site = Site()
        #expect(site.show([90, 13], every: .seconds(5)).last == true)
        (site.quality.thresholds.certificateWithin, site.quality.thresholds.followsLifetime) = (.seconds(86_400), false)
        #expect(site.show([13], every: .seconds(5)) == [false])
    }
}
