import MaintenanceCalendar
import StatusDocuments
import Testing

func seconds(_ text: String) -> Int64 { (Timestamp(text + ":00Z")?.milliseconds ?? -1_000) / 1_000 }

@Suite struct StartTimeTests {
    private func start(_ text: String, now: String = "2027-01-10T12:00", zone: String = "Europe/Berlin") -> String {
        let zone = ZoneRules.local(environment: ["TZ": zone])
        do {
            return (zone ?? .utc).text(of: try StartTime.parse(text, zone: zone, now: seconds(now)))
        } catch {
            return error.text
        }
    }

    @Test(arguments: [
        ["02:00", "04:00", "2027-01-10T01:00", "2027-01-10T03:00"], ["22:00", "02:00", "2027-01-09T21:00", "2027-01-10T01:00"],
        ["yesterday", "today", "2027-01-08T23:00", "2027-01-09T23:00"], ["Yesterday 1:00", "2:00", "2027-01-09T00:00", "2027-01-09T01:00"],
        ["2026-10-24 22:00", "04:00", "2026-10-24T20:00", "2026-10-25T03:00"],
    ])
    func aPeriodEndsAtTheFirstSuchTimeAfterItsStart(row: [String]) throws {
        let (zone, now) = (ZoneRules.local(environment: ["TZ": "Europe/Berlin"]), seconds("2027-01-10T02:00"))
        let since = try StartTime.parsePast(row[0], zone: zone, now: now)
        let until = try StartTime.parsePast(row[1], zone: zone, now: now, ending: since)
        #expect([since, until] == row.suffix(2).map(seconds))
    }

    @Test func aTimeBeforeNowIsReadAsJournalctlAndGitDo() {
        let texts: [String] = ["2 hours ago", "2.hours.ago", "-2h", "1h 60min ago", "An hour ago", "1.5 days ago", "1 week, 2 days", "now"]
        #expect(texts.map(StartTime.secondsAgo) == [7_200, 7_200, 7_200, 7_200, 3_600, 129_600, 777_600, 0])
        let others: [String] = ["", "ago", "2 ago", "hours ago", "in 2 hours", "+2h", "02:00", "today", "2027-03-01", "9e99 days ago"]
        #expect((others + [String(repeating: "9", count: 400) + "h"]).compactMap(StartTime.secondsAgo) == [])
    }

    @Test func aTimeOfDayIsTheNextOne() {
        #expect(start("02:00") == "Mon 2027-01-11 02:00 CET (+01:00)")
        #expect(start("2:00") == "Mon 2027-01-11 02:00 CET (+01:00)")
        #expect(start("13:00:30") == "Sun 2027-01-10 13:00:30 CET (+01:00)")
        #expect(start("13:00") == "Mon 2027-01-11 13:00 CET (+01:00)")
        #expect(start("02:00", zone: "Pacific/Kiritimati") == "Tue 2027-01-12 02:00 +14:00")
        #expect(start("23:00", zone: "America/St_Johns") == "Sun 2027-01-10 23:00 NST (-03:30)")
        #expect(start("02:00", zone: "") == "Mon 2027-01-11 02:00 UTC")
    }

    @Test(arguments: [
        "2027-07-01 02:00", "2027-07-01T02:00:00", "2027-07-01t00:00z", "2027-07-01T00:00:00.250Z", "2027-07-01T02:00:00+02:00",
        "2027-06-30 19:30-04:30", "2027-07-01T02:00:00+0200",
    ])
    func aDateIsLocalUnlessItHasAnOffset(text: String) { #expect(start(text) == "Thu 2027-07-01 02:00 CEST (+02:00)") }

    @Test func aSkippedTimeIsRefused() {
        #expect(start("02:30", now: "2027-03-27T12:00").hasPrefix("does not exist"))
        #expect(start("2027-03-28 02:30").hasPrefix("does not exist"))
        #expect(start("04:00", now: "2027-03-27T12:00") == "Sun 2027-03-28 04:00 CEST (+02:00)")
        #expect(start("02:30", now: "2027-03-28T12:00") == "Mon 2027-03-29 02:30 CEST (+02:00)")
    }

    @Test func aRepeatedTimeIsTheFirstThatIsToCome() {
        #expect(start("02:30", now: "2027-10-30T12:00") == "Sun 2027-10-31 02:30 CEST (+02:00)")
        #expect(start("02:30", now: "2027-10-31T00:45") == "Sun 2027-10-31 02:30 CET (+01:00)")
    }

    @Test(arguments: [
        "", "2", "24:00", "02:60", "02:00Z", "2027-02-30", "2027-02-30 02:00", "2027-07-01 02:00+2", "2027-07-01 02:00Z01:00", "2am",
        "2027-07-01 02:00 CET", "０２:００",
    ])
    func otherTextsAreRefused(text: String) { #expect(start(text).hasPrefix("is no time such as")) }

    @Test func aDateAloneIsRefusedWithWhatToWrite() {
        #expect(start("2027-07-01") == #"has no time of day; write "2027-07-01 HH:MM" with the quotes, or 2027-07-01THH:MM"#)
    }

    @Test func thePastAndAnUnknownZoneAreRefused() {
        #expect(start("2027-01-10 12:59") == "is in the past")
        #expect(start("2028-03-01 02:00") == "is more than 366 days ahead")
        #expect(start("02:00", zone: "Europe/Berlim").contains("TZ names no time zone"))
        #expect(start("2027-07-01T00:00Z", zone: "Europe/Berlim") == "Thu 2027-07-01 00:00 UTC")
    }
}
