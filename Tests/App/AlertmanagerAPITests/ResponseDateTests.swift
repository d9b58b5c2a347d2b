import Foundation
import RaftCore
import StatusDocuments
import Testing

@testable import AlertmanagerAPI

struct ResponseDateTests {
    @Test func aDateHeaderReadsAsFoundationWroteItAndNoPartOfItDoes() {
        let formatter = DateFormatter()
        (formatter.dateFormat, formatter.timeZone) = ("EEE, dd MMM yyyy HH:mm:ss 'GMT'", .gmt)
        formatter.locale = Locale(identifier: "en_US_POSIX")
        var random = RandomSource(seed: 1)
        for _ in 0..<300 {
            let seconds = Int64(random.next() % 4_000_000_000)
            let text = formatter.string(from: Date(timeIntervalSince1970: Double(seconds)))
            #expect(Timestamp(httpDate: text)?.milliseconds == seconds * 1_000, "\(text)")
            #expect(Timestamp(httpDate: String(text.prefix(Int(random.next() % 29)))) == nil, "\(text)")
        }
    }
}
