package import Alerting
import ClusterHealth
import Foundation
import JSONText
import StatusDocuments

extension AlertmanagerClient {
    /// nginx accepts a request line of 8 KiB by default.
    private static let maximumFilterBytes: Int = 4_000

    private struct Labelled: Decodable { let labels: [String: String] }

    private struct Stored: Codable {
        var id: String?
        var status: State?
        let matchers: [Silence.Matcher]
        let startsAt: String
        let endsAt: String
        let createdBy: String
        let comment: String

        struct State: Codable { let state: String }
    }

    /// Returns the active silences.
    package mutating func silences() async throws(Failure) -> [Silence] {
        // Older Alertmanagers ignore the query parameters, so the state is checked here too.
        try await read([Stored].self, "/api/v2/silences?expired=false&pending=false").compactMap { one in
            guard one.status?.state == "active", let id = one.id, let start = Timestamp(withOffset: one.startsAt),
                let end = Timestamp(withOffset: one.endsAt)
            else { return nil }
            return Silence(id: id, matchers: one.matchers, author: one.createdBy, comment: one.comment, start: start, end: end)
        }
    }

    /// Returns the labels of every `Quorum…` alert, whichever cluster or Prometheus rule sent it. Silenced alerts are included.
    ///
    /// - Parameter members: if set, alerts whose label `member` has another value may be left out. None is left out while
    ///   `QuorumMostServersDown` fires, because it can be silenced only together with all targets that are down.
    package mutating func quorumAlerts(about members: [String]?) async throws(Failure) -> [Alert] {
        let filters: [String] = [#"alertname=~"Quorum.+""#, members.flatMap(Self.filter(members:))].compactMap(\.self)
        let query: String = filters.map { "filter=" + Words.percentEncoded($0) }.joined(separator: "&")
        let found: [Alert] = try await read([Labelled].self, "/api/v2/alerts?" + query).map { one in
            Alert(labels: one.labels.map { Target.Label(name: $0, value: $1) }, annotations: [])
        }
        guard filters.count > 1, found.contains(where: { $0.name == .mostServersDown }) else { return found }
        return try await quorumAlerts(about: nil)
    }

    /// A matcher for the alerts with one of these members or with none. Nil if it would be too long for a URL.
    ///
    /// The pattern has a dot for each character other than a letter or digit, because Alertmanager's versions read escapes differently.
    private static func filter(members: [String]) -> String? {
        guard members.reduce(0, { $0 + $1.utf8.count + "%7C".utf8.count }) <= maximumFilterBytes else { return nil }
        let patterns: [String] = members.map { name in
            String(name.unicodeScalars.map { $0.isASCII && ($0.properties.isAlphabetic || ("0"..."9").contains($0)) ? Character($0) : "." })
        }
        return #"member=~"(?s:\#(patterns.joined(separator: "|"))|)""#
    }

    package mutating func create(_ silence: Silence) async throws(Failure) {
        // Start in the past, which Alertmanager replaces by its own current time. A start ahead of its clock would leave a gap.
        let stored: Stored = Stored(
            matchers: silence.matchers, startsAt: "2000-01-01T00:00:00.000Z", endsAt: silence.end.description, createdBy: silence.author,
            comment: silence.comment)
        let body: [UInt8]
        do {
            body = try JSONText.encode(stored)
        } catch {
            throw Failure(text: "the silence cannot be encoded")
        }
        _ = try await request("/api/v2/silences", posting: body)
    }

    /// Ends a silence at once. Posting the silence again cannot do that, because Alertmanager refuses an end in the past.
    package mutating func expire(_ id: String) async throws(Failure) {
        _ = try await request("/api/v2/silence/" + Words.percentEncoded(id), method: "DELETE")
    }

    mutating func read<Body: Decodable>(_ type: Body.Type, _ path: String) async throws(Failure) -> Body {
        let body: [UInt8] = try await request(path)
        do {
            return try JSONDecoder().decode(type, from: Data(body))
        } catch {
            throw Failure(text: "its response to \(path.prefix { $0 != "?" }) is not Alertmanager's")
        }
    }
}
