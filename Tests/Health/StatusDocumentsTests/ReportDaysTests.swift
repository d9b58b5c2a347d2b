import StatusDocuments
import Testing

@Suite struct ReportDaysTests {
    private let now = Timestamp(milliseconds: 1_772_368_205_250)

    @Test(arguments: [("2026-11", 30), ("2026-12", 31), ("2026-02", 28), ("2028-02", 29), ("2100-02", 28), ("9999-12", 31)])
    func `a month ends with its last day`(month: String, last: Int) throws {
        let days = try #require(try ReportDays(month: month, from: nil, to: nil))
        #expect([days.start.date, days.lastDay(now: now).date] == ["\(month)-01", "\(month)-\(last)"])
    }

    @Test(arguments: [("2026-02-01", "2026-03-01"), ("2026-03-01", "2026-03-01"), ("2027-01-01", "2027-01-01")])
    func `without an end, the days end today, or with the first`(from: String, last: String) throws {
        #expect(try ReportDays(month: nil, from: from, to: nil)?.lastDay(now: now) == Timestamp(last + "T00:00:00Z"))
    }

    @Test(
        arguments: [
            ("2026-13", nil, nil, "--month is \"2026-13\""), ("2026-11-01", nil, nil, "such as 2026-11"), ("", nil, nil, "--month is"),
            (nil, "2026-02-30", nil, "--from is"), (nil, "2026-02-01", "\u{1B}", "--to is \"\\u001b\""),
            (nil, "2026-02-02", "2026-02-01", "--to is before --from"), (nil, nil, "2026-02-01", "--to needs --from"),
            ("2026-11", "2026-11-01", nil, "either"),
        ] as [(String?, String?, String?, String)])
    func `an error names the flag`(month: String?, from: String?, to: String?, text: String) {
        let error = #expect(throws: ReportDays.RequestError.self) { try ReportDays(month: month, from: from, to: to, prefix: "--") }
        #expect(error?.text.contains(text) == true)
    }

    @Test func `a changed date is refused, or means what it says`() {
        var (state, accepted) = (UInt64(34), 0)
        for _ in 0..<5_000 {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            var text = Array("2028-02-29")
            let (position, signs) = (Int(state >> 33) % 10, Array("0123456789-T:Z ٣"))
            text.replaceSubrange(position..<position + Int(state >> 20 & 1), with: [signs[Int(state >> 50) % signs.count]])
            guard let days = try? ReportDays(month: nil, from: String(text), to: nil) else { continue }
            #expect(days.start.date == String(text))
            accepted += 1
        }
        #expect(accepted > 100)
    }
}
