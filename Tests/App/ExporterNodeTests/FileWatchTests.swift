import ClusterTransport
import Logging
import Testing

@testable import ExporterNode

@Suite struct FileWatchTests {
    private let words = FollowedFiles.Words(
        changed: "renewed", kept: "the former ones stay", repaired: "they can be used again", certificate: "this member's certificate",
        consequence: "others refuse it")
    private let broken = TransportConfigurationError.unusableFile(path: "a.key", problem: "broken")

    @Test func aProblemIsToldOnceWhenItIsThereAtTwoLooksInARow() {
        var watch = FileWatch(words: words)
        let outcomes: [Result<Bool, any Error>] = [
            .success(false), .failure(broken), .success(true), .failure(broken), .failure(broken), .failure(broken), .success(false),
            .failure(broken), .failure(broken),
        ]
        let lines = outcomes.map { watch.looked($0, expirySeconds: 86_400) }
        let told = FileWatch.Line(level: .error, text: "a.key: broken; the former ones stay")
        let renewed = FileWatch.Line(level: .notice, text: "renewed; the certificate is valid until 1970-01-02T00:00:00.000Z")
        let repaired = FileWatch.Line(
            level: .notice, text: "they can be used again; the certificate is valid until 1970-01-02T00:00:00.000Z")
        #expect(lines == [nil, nil, renewed, nil, told, nil, repaired, nil, told])
    }

    @Test func theLastWeekHasAReminderEachDay() {
        var watch = FileWatch(words: words)
        let (day, end) = (Int64(86_400), Int64(30 * 86_400))
        let hours = (0..<(32 * 24)).filter { watch.reminder(expirySeconds: end, nowSeconds: Int64($0) * 3_600) != nil }
        #expect(hours.first == 23 * 24 + 1)
        #expect(zip(hours, hours.dropFirst()).allSatisfy { $1 - $0 == 24 })
        #expect(hours.count == 9)
        let renewed = watch.reminder(expirySeconds: end * 2, nowSeconds: end)
        let last = watch.reminder(expirySeconds: end * 2, nowSeconds: end * 2 - 2 * day)
        let ended = watch.reminder(expirySeconds: end * 2, nowSeconds: end * 2)
        #expect(renewed == nil)
        let help = "; a renewed one is picked up without a restart"
        #expect(last?.text == "this member's certificate expires in 2 days, at 1970-03-02T00:00:00.000Z" + help)
        #expect([last, ended].allSatisfy { $0?.level == .warning })
        for (left, words) in [(7 * day - 1, "6 days"), (2 * day - 1, "1 day"), (day - 1, "less than a day")] {
            var watch = FileWatch(words: self.words)
            let line = watch.reminder(expirySeconds: end, nowSeconds: end - left)
            #expect(line?.text.contains(" expires in \(words), at ") == true, "\(left) s")
        }
        #expect(ended?.text == "this member's certificate expired at 1970-03-02T00:00:00.000Z, and others refuse it" + help)
    }
}
