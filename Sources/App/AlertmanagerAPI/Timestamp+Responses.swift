import StatusDocuments

extension Timestamp {
    /// Reads `Sun, 06 Nov 1994 08:49:37 GMT`, the only form that RFC 9110 lets a server send.
    init?(httpDate text: String) {
        let words: [Substring] = text.split(separator: " ")
        let months: [Substring] = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]
        guard words.count == 6, words[5] == "GMT", let month = months.firstIndex(of: words[2]) else { return nil }
        self.init("\(words[3])-\(month < 9 ? "0" : "")\(month + 1)-\(words[1])T\(words[4])Z")
    }

    /// Parses a time in UTC or with an offset, such as `2026-03-01T14:30:05.250+02:00`, because Alertmanager writes its own times in its
    /// time zone. Alertmanager 0.25 also keeps the offset that a silence came with.
    init?(withOffset text: String) {
        guard let offset = text.suffix(6).wholeMatch(of: /([+-])([0-9]{2}):([0-9]{2})/) else {
            self.init(text)
            return
        }
        guard let local = Timestamp(text.dropLast(6) + "Z"), let hours = Int64(offset.2), let minutes = Int64(offset.3) else { return nil }
        self.init(milliseconds: local.milliseconds - (offset.1 == "+" ? 1 : -1) * (60 * hours + minutes) * 60_000)
    }
}
