import FoundationEssentials
import StatusDocuments

extension Timestamp {
    /// Parses a time in UTC or with an offset, such as `2026-03-01T14:30:05.250+02:00`, because Alertmanager writes its own times in its
    /// time zone. Alertmanager 0.25 also keeps the offset that a silence came with.
    init?(withOffset text: String) {
        guard let date = try? Date(text, strategy: .iso8601) else { return nil }
        self.init(milliseconds: Int64((date.timeIntervalSince1970 * 1_000).rounded()))
    }
}
