import ClusterHealth
import Diagnostics
import Foundation
import ProbeOptions
import RaftCore
import Testing

@testable import MaintenanceCalendar

@Suite struct WindowFileTests {
    private func wall(_ text: String) -> WallTime { WallTime(milliseconds: seconds(text) * 1_000) }

    private func read(_ text: String) throws(OptionError) -> WindowFile {
        try WindowFile(OptionFile(path: "w.yml"), text: text, at: wall("2027-01-01T00:00"))
    }

    private func file(_ intervals: String) -> String { "windows:\n- {reason: r, labels: {team: db}, time_intervals: [\(intervals)]}" }

    private func next(_ intervals: String, at now: String) throws -> [String] {
        try read(file(intervals)).windows[0].nextOccurrences(at: wall(now))
    }

    private func sundays(_ start: String, _ end: String) -> String {
        "{weekdays: [Sunday], times: [{start_time: '\(start)', end_time: '\(end)'}], location: Europe/Berlin}"
    }

    @Test func aWindowKeepsItsLocalTimeWhenSummerTimeBegins() throws {
        #expect(
            try next(sundays("01:00", "04:00"), at: "2027-03-21T02:00") == [
                "Sun 2027-03-21 01:00 CET (+01:00) to Sun 2027-03-21 04:00 CET (+01:00)",
                "Sun 2027-03-28 01:00 CET (+01:00) to Sun 2027-03-28 04:00 CEST (+02:00)",
                "Sun 2027-04-04 01:00 CEST (+02:00) to Sun 2027-04-04 04:00 CEST (+02:00)",
            ])
        #expect(try next(sundays("02:00", "03:00"), at: "2027-03-22T00:00")[0].hasPrefix("Sun 2027-04-04 02:00"))
    }

    @Test func anHourThatIsRepeatedCountsTwice() throws {
        #expect(
            try next(sundays("02:00", "03:00"), at: "2027-10-30T00:00")[0]
                == "Sun 2027-10-31 02:00 CEST (+02:00) to Sun 2027-10-31 03:00 CET (+01:00)")
        #expect(
            try next(sundays("02:15", "02:45"), at: "2027-10-30T00:00").map { $0.prefix(25) } == [
                "Sun 2027-10-31 02:15 CEST", "Sun 2027-10-31 02:15 CET ", "Sun 2027-11-07 02:15 CET ",
            ])
    }

    @Test func intervalsThatTouchAreOneOccurrence() throws {
        let night = """
            {weekdays: [saturday], times: [{start_time: '22:00', end_time: '24:00'}]},
            {weekdays: [sunday], times: [{start_time: 00:00, end_time: 02:00}]}
            """
        for now in ["2027-01-02T10:00", "2027-01-03T00:00", "2027-01-03T01:59"] {
            #expect(try next(night, at: now)[0] == "Sat 2027-01-02 22:00 UTC to Sun 2027-01-03 02:00 UTC")
        }
        #expect(try next(night, at: "2027-01-03T02:00")[0].hasPrefix("Sat 2027-01-09"))
    }

    @Test func daysCountFromEitherEndOfTheMonth() throws {
        func days(_ interval: String) throws -> [Substring] {
            try next(interval, at: "2028-01-01T00:00").map { $0.dropFirst(4).prefix(10) }
        }
        #expect(try days("{days_of_month: ['-1']}") == ["2028-01-31", "2028-02-29", "2028-03-31"])
        #expect(try days("{days_of_month: ['31']}") == ["2028-01-31", "2028-03-31", "2028-05-31"])
        #expect(try days("{days_of_month: ['8:14'], weekdays: [tuesday], months: ['february:3', 12], years: [2028]}").last == "2028-12-12")
    }

    /// The definition, minute by minute with Foundation's calendar, in zones whose rules have not changed since its data.
    @Test(arguments: 0..<40) func occurrencesAreTheMinutesThatFit(seed: UInt64) throws {
        var random = RandomSource(seed: seed)
        let changes = [
            ("Europe/Berlin", "2024-03-29"), ("Europe/Berlin", "2024-10-25"), ("America/Santiago", "2024-04-05"),
            ("America/Santiago", "2024-09-06"), ("Australia/Lord_Howe", "2024-04-04"), ("Australia/Lord_Howe", "2024-10-03"),
        ]
        let (zone, day) = random.element(of: changes)
        let ranges: [Range<Int>] = (0..<3).map { _ in
            let start: Int = random.element(of: [0, 3, 6, 8, 9, 10, 12, 50, 92, 94])
            let end: Int = min(96, start + random.element(of: [1, 2, 4, 9, 96]))
            return start * 15..<end * 15
        }
        let (firstDay, lastWeekday) = (random.element(of: [1, 7, 28]), random.element(of: [0, 3, 6]))
        func clock(_ minutes: Int) -> String { "'\("\(100 + minutes / 60)".dropFirst()):\("\(100 + minutes % 60)".dropFirst())'" }
        let times = ranges.map { "{start_time: \(clock($0.lowerBound)), end_time: \(clock($0.upperBound))}" }.joined(separator: ", ")
        let weekdays = "sunday:\(CalendarInterval.weekdayNames[lastWeekday])"
        let text = file("{times: [\(times)], weekdays: ['\(weekdays)'], days_of_month: ['\(firstDay):31'], location: \(zone)}")
        let begin = seconds("\(day)T00:00")
        let found = try read(text).windows[0].occurrences(20, at: begin)
        var calendar = Calendar(identifier: .gregorian)
        calendar.timeZone = try #require(TimeZone(identifier: zone))
        let quarters: [Int64] = Array(stride(from: begin, to: begin + 4 * 86_400, by: 900))
        let wrong = (quarters + quarters.map { $0 + 899 }).filter { (time: Int64) -> Bool in
            let local = calendar.dateComponents([.hour, .minute, .day, .weekday], from: Date(timeIntervalSince1970: Double(time)))
            let (hour, day, weekday): (Int, Int, Int) = (local.hour ?? 0, local.day ?? 0, local.weekday ?? 0)
            let minute: Int = hour * 60 + (local.minute ?? 0)
            let fits = ranges.contains { $0.contains(minute) } && day >= firstDay && weekday <= lastWeekday + 1
            return fits != found.contains { $0.contains(time) }
        }
        #expect(wrong == [], "\(text)")
        #expect(zip(found, found.dropFirst()).allSatisfy { $0.upperBound < $1.lowerBound })
    }

    @Test(arguments: [
        ("{weekday: [sunday]}", "did you mean weekdays?"), ("{weekdays: [sun]}", "weekdays has an invalid value"),
        ("{weekdays: ['saturday:sunday']}", "ends before it starts"), ("{weekdays: []}", "is empty"), ("{times: }", "is empty"),
        ("{weekdays: sunday}", "is not a list"), ("{days_of_month: ['0']}", "invalid value"), ("{days_of_month: ['-3:3']}", "ends before"),
        ("{days_of_month: ['-9223372036854775808']}", "invalid value"), ("{months: [13]}", "invalid value"),
        ("{years: ['2028:2027']}", "ends before"), ("{times: [{start_time: '22:00', end_time: '02:00'}]}", "across midnight"),
        ("{times: [{start_time: '2:00', end_time: '03:00'}]}", "start_time is no time"), ("{times: [{start_time: '02:00'}]}", "is missing"),
        (
            "{weekdays: ['friday:saturday'], times: [{start_time: '22:00', end_time: '02:00'}]}",
            "interval with weekdays: [saturday, sunday]"
        ),
        ("{days_of_month: ['1'], times: [{start_time: '22:00', end_time: '02:00'}]}", "the following days_of_month"),
        ("{times: [{start_time: '22:00', end_time: '00:00'}]}", "for midnight, write 24:00"),
        ("{location: Europe/Berlim}", "not a known time zone"), ("{location: Europe}", "not a known time zone"),
        ("{location: ../../../etc/localtime}", "no name of a time zone"), ("{location: Local}", "name the zone"), ("", "missing or empty"),
    ])
    func anInvalidIntervalIsNamedWithItsLine(interval: String, words: String) {
        let text = #expect(throws: OptionError.self) { try read(file(interval)) }?.description ?? ""
        #expect(text.hasPrefix("w.yml:2:") && text.contains(words), "\(text)")
    }

    @Test(arguments: [
        ("", "windows is missing"), ("windows: [{reason: r, time_intervals: [{}]}]", "for all targets, write labels: {}"),
        ("windows: [{reason: r, label: {a: b}, time_intervals: [{}]}]", "did you mean labels?"),
        ("windows: [{labels: {}, time_intervals: [{}]}]", "reason needs a text"),
        ("windows: [{reason: r, labels: {a: ''}, time_intervals: [{}]}]", "needs a name and a value"),
        ("windows: [\(String(repeating: "{},", count: 101))]", "is too long"),
    ])
    func anInvalidWindowIsRefused(text: String, words: String) {
        #expect(#expect(throws: OptionError.self) { try read(text) }?.description.contains(words) == true)
    }

    @Test func aWindowThatNeverComesOrNeverEndsGetsAWarning() throws {
        #expect(
            try read(file("{years: [2020]}")).remarks.map(\.description).map { $0.hasSuffix("no occurrence in the next four years") } == [
                true
            ])
        #expect(try read(file("{location: UTC}")).remarks.map(\.description).map { $0.contains("more than 30 days") } == [true])
        #expect(try read(file(sundays("02:00", "03:00"))).remarks.map(\.description) == [])
        #expect(try next("{}", at: "2027-01-01T00:00") == ["now to over four years from now"])
    }

    private static let morning: String = "{start_time: '00:00', end_time: '02:00'}"

    @Test(
        arguments: [
            ("{weekdays: [sunday]}, {times: [\(morning)]}", "times is in an interval of its own, so it does not limit the weekdays above"),
            ("{weekdays: [tuesday]}, {days_of_month: ['8:14']}", "remove the dash"),
            ("{weekdays: [sunday], location: UTC}, {times: [\(morning)], location: UTC}", nil),
            ("{weekdays: [saturday], times: [{start_time: '22:00', end_time: '24:00'}, \(morning)]}", "interval with weekdays: [sunday]"),
            ("{weekdays: ['monday:friday'], times: [{start_time: '22:00', end_time: '24:00'}, \(morning)]}", nil),
            ("{weekdays: [sunday], times: [{start_time: '00:00', end_time: '24:00'}]}", nil),
        ] as [(String, String?)])
    func anIntervalThatMeansSomethingElseGetsAWarning(intervals: String, words: String?) throws {
        let warnings: [String] = try read(file(intervals)).remarks.map(\.description)
        #expect(warnings.map { $0.contains(words ?? "") } == (words == nil ? [] : [true]), "\(warnings)")
    }

    @Test func theMachinesOwnZoneGetsAWarning() throws {
        let folder: URL = FileManager.default.temporaryDirectory.appending(path: "zones-\(UUID())")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        try Data(contentsOf: URL(filePath: "/usr/share/zoneinfo/Europe/Berlin")).write(to: folder.appending(path: "localtime"))
        let text: String = file("{weekdays: [sunday], location: localtime}")
        let read = try WindowFile(OptionFile(path: "w.yml"), text: text, environment: ["TZDIR": folder.path], at: wall("2027-01-01T00:00"))
        #expect(read.remarks.map(\.description).map { $0.contains("may differ between nodes") } == [true])
    }

    @Test(arguments: [">", "|", ">+"]) func aReasonInABlockIsOneLine(style: String) throws {
        let text: String = "windows:\n- reason: \(style)\n    Weekly\n    patching\n\n  labels: {}\n  time_intervals: [{}]"
        #expect(try read(text).windows[0].reason == "Weekly patching")
    }

    @Test func theDigestFollowsTheContentAlone() throws {
        let text = file(sundays("02:00", "03:00")).replacingOccurrences(of: "team", with: "token")
        let digest = try read(text).digest
        #expect(try read("# Patching\r\n" + text.replacingOccurrences(of: "'", with: "\"")).digest == digest)
        for (old, new) in [("db", "web"), ("03:00", "04:00"), ("Berlin", "Paris"), ("reason: r", "reason: s"), ("Sunday", "monday")] {
            #expect(try read(text.replacingOccurrences(of: old, with: new)).digest != digest, "\(old)")
        }
    }
}
