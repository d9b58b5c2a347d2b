import Addresses
import Glibc

/// Unix seconds of a date in a header, in one of HTTP's three formats or that of cookies. Source: RFC 9110, §5.6.7.
public func httpTimestamp(_ text: String) -> Int? {
    let months = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"]
    let words = Array(text.utf8.prefix(64)).split { !$0.isLetter && !$0.isDigit }
    guard words.count >= 7 else { return nil }
    // Only asctime's format begins with the month, and has the year last.
    let isAsctime = words[1].first?.isLetter == true
    let numbers = (isAsctime ? [2, 6, 3, 4, 5] : [1, 3, 4, 5, 6]).compactMap { UInt16(words[$0].text).map(Int32.init) }
    guard numbers.count == 5, let month = months.firstIndex(where: words[isAsctime ? 1 : 2].equals) else { return nil }
    let day = numbers[0]
    let year = numbers[1]
    let hour = numbers[2]
    let minute = numbers[3]
    let second = numbers[4]
    guard (1...31).contains(day), hour < 24, minute < 60, second < 60 else { return nil }
    let yearsSince1900 = year < 69 ? year + 100 : year < 100 ? year : year - 1900
    var fields = unsafe tm(
        tm_sec: second, tm_min: minute, tm_hour: hour, tm_mday: day, tm_mon: Int32(month), tm_year: yearsSince1900, tm_wday: 0, tm_yday: 0,
        tm_isdst: 0, tm_gmtoff: 0, tm_zone: nil)
    return unsafe timegm(&fields)
}
