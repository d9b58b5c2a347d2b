import RaftCore
import Testing

@testable import Alerting

/// A company's Alertmanager sends other notifications through the counter of our pager.
struct OtherNotificationsTests {
    /// One notification. Times are seconds.
    private struct Sending {
        let start: Int
        var failures: [Int] = []
        /// When the request began that succeeds, and when it ended.
        var success: ClosedRange<Int>?
        var abandonedAt: Int = .max
    }

    private static let busy: [Sending] = stride(from: 0, to: 400, by: 2).map { Sending(start: $0, success: $0...$0 + 3) }
    private static let quick: [Sending] = (0..<400).map { Sending(start: $0, success: $0...$0) }

    /// The first second in which the counter is failing, with a read every 5 s.
    private func alarm(_ all: [Sending], urls: Int = 1, skipsResolves: Bool = false) throws -> Int? {
        let pager: Routing.Receiver = Routing.Receiver(
            name: "pager", integrations: ["slack"], skippingResolves: skipsResolves ? ["slack"] : [],
            items: Array(repeating: "slack", count: urls))
        let roles: ReceiverRoles = ReceiverRoles(
            all: [pager], paging: ["pager"], owners: [], switches: [], pageWait: .zero, pageInterval: .seconds(300))
        var site: ReceiverSite = ReceiverSite(at: MonotonicInstant(nanoseconds: 0))
        return try stride(from: 0, to: 400, by: 5).first { now in
            let successes: [ClosedRange<Int>] = all.compactMap(\.success).filter { $0.upperBound <= now }
            let failures: Int = all.flatMap(\.failures).count { $0 <= now }
            let text: String = """
                alertmanager_notifications_total{integration="slack"} \(all.count { $0.start <= now } + (skipsResolves ? 7 : 0))
                alertmanager_notification_requests_total{integration="slack"} \(successes.count + failures)
                alertmanager_notification_requests_failed_total{integration="slack"} \(failures)
                alertmanager_notifications_failed_total{integration="slack"} \(all.count { $0.abandonedAt <= now })
                alertmanager_notification_latency_seconds_sum{integration="slack"} \(successes.map { $0.count - 1 }.reduce(0, +)).25
                """
            let read: NotificationCounters = try #require(NotificationCounters(metrics: Array(text.utf8)))
            let instant: MonotonicInstant = MonotonicInstant(nanoseconds: Int64(now) * 1_000_000_000)
            site.take(Inspection(counters: .success(read), roles: roles), isSteady: true, at: instant)
            return !site.failing.isEmpty
        }
    }

    @Test(arguments: [1, 6], [false, true]) func refusalsThatAreRetriedWithSuccessDoNotAddUp(pause: Int, skipsResolves: Bool) throws {
        let refused: [Sending] = [21, 101, 181].map { Sending(start: $0, failures: [$0], success: $0 + pause...$0 + pause) }
        for others in [[], Self.quick, Self.busy] { #expect(try alarm(refused + others, skipsResolves: skipsResolves) == nil) }
    }

    @Test(arguments: [1, 2], [false, true]) func aDeadPagerIsFoundBesideABusyReceiver(urls: Int, skipsResolves: Bool) throws {
        let retried: [Sending] = [Sending(start: 21, failures: [21, 22, 24, 27, 32, 40, 52, 70, 97])]
        let rejected: [Sending] = [21, 81].map { Sending(start: $0, failures: [$0], abandonedAt: $0) }
        for others in [[], Self.quick, Self.busy] {
            for dead in [retried, rejected] { #expect(try alarm(dead + others, urls: urls, skipsResolves: skipsResolves) ?? .max <= 100) }
        }
    }

    @Test func aPageThatIsRetriedAtTheFirstReadIsNotForgiven() throws {
        #expect(try alarm([Sending(start: 0, failures: [0, 3, 14, 29, 44, 70, 97])], skipsResolves: true) == 70)
    }

    @Test func busyIsNotHungWhereTheCounterHasOneDestination() throws {
        #expect(try alarm(Self.busy) == nil)
        #expect(try alarm(Self.busy, urls: 2) == 45)
    }

    @Test func aHangIsFoundAmongSuccesses() throws {
        #expect(try alarm(Self.quick + [Sending(start: 100)]) == 145)
        #expect(try alarm(Self.busy + [Sending(start: 100)]) == 180)
        #expect(try alarm(Self.busy.map { $0.start < 130 ? $0 : Sending(start: $0.start) }) == 180)
    }
}
