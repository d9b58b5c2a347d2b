import Foundation
import RaftCore
import Testing

@testable import MaintenanceCalendar

extension RandomSource {
    mutating func element<Value>(of all: [Value]) -> Value { all[Int(number(below: UInt64(all.count)))] }
}

@Suite struct ZoneRulesTests {
    /// What glibc says, through `date`.
    private func reference(_ zone: String, _ times: [Int64]) throws -> [String] {
        let (process, output) = (Process(), Pipe())
        process.executableURL = URL(fileURLWithPath: "/bin/sh")
        process.arguments = ["-c", #"printf '@%s\n' "$@" | date --file=- '+%z %Z'"#, "sh"] + times.map { "\($0)" }
        (process.environment, process.standardOutput) = (["TZ": zone, "PATH": "/usr/bin:/bin"], output)
        try process.run()
        return String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self).split(separator: "\n").map(String.init)
    }

    /// Files list changes until 2037 at most, so 2044 tests the rule at their end.
    @Test(arguments: [
        "Europe/Berlin", ":Europe/Dublin", "America/Nuuk", "America/Santiago", "America/Vancouver", "Africa/Casablanca", "Africa/Cairo",
        "Asia/Kathmandu", "Asia/Jerusalem", "Australia/Lord_Howe", "/usr/share/zoneinfo/Pacific/Chatham", "Etc/GMT+5",
        "CET-1CEST,M3.5.0,M10.5.0/3", "AAA3BBB,J60/0,300/25:30", "<+0530>-5:30",
    ])
    func offsetsAreThoseOfGlibc(name: String) throws {
        let zone = try #require(ZoneRules.local(environment: ["TZ": name]))
        var times: [Int64] = []
        for year in ["2027", "2044"] {
            for step in Int64(0)..<366 * 48 {
                let time = seconds("\(year)-01-01T00:00") + step * 1_800
                if step % 97 == 0 || zone.offset(at: time - 1_800) != zone.offset(at: time) { times += [time - 1_800, time - 1, time] }
            }
        }
        let own = times.map(zone.offset).map { offset in
            let digits = "\(10_000 + abs(offset.seconds) / 3_600 * 100 + abs(offset.seconds) / 60 % 60)".dropFirst()
            return "\(offset.seconds < 0 ? "-" : "+")\(digits) \(offset.abbreviation)"
        }
        let expected = try reference(name, times)
        #expect(expected.count == times.count)
        #expect(zip(times, zip(own, expected)).first { $1.0 != $1.1 }.map { "\($0)" } == nil)
    }

    @Test func everyInstalledZoneOpens() throws {
        let table = try String(contentsOfFile: "/usr/share/zoneinfo/zone.tab", encoding: .utf8).split(separator: "\n")
        let names = table.filter { $0.first != "#" }.map { String($0.split(separator: "\t")[2]) }
        #expect(names.count > 300)
        #expect(names.filter { ZoneRules.local(environment: ["TZ": $0]) == nil } == [])
    }

    @Test func aDamagedFileIsRefusedOrHasSaneOffsets() throws {
        let good = Array(try Data(contentsOf: URL(fileURLWithPath: "/usr/share/zoneinfo/Europe/Berlin")))
        #expect(good.indices.filter { $0 % 7 == 0 || $0 > good.count - 40 }.allSatisfy { ZoneRules(bytes: Array(good[..<$0])) == nil })
        var random = RandomSource(seed: 1)
        for _ in 0..<1_000 {
            var bytes = good
            let reach = random.element(of: [40, good.count])
            for _ in 0..<3 { bytes[good.count - 1 - Int(random.number(below: UInt64(reach)))] = UInt8(random.number(below: 256)) }
            for time in [0, seconds("2044-07-01T00:00")] { #expect(abs(ZoneRules(bytes: bytes)?.offset(at: time).seconds ?? 0) < 86_400) }
        }
    }
}
