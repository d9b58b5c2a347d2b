import Alerting
import ClusterHealth
import ExporterConfiguration
import Foundation
import HealthProbes
import ProbeHTTP
import ProbeOptions
import RaftCore
import StatusDocuments

/// Requests to one Alertmanager's API.
///
/// Alerts are stamped by Alertmanager's own clock, which its responses show. By another clock, a heartbeat could arrive expired, a resolve
/// be ignored as not yet due, and a new alert skip `group_wait`.
struct AlertmanagerClient {
    let url: String
    private let settings: NodeConfiguration.Alerts
    private let timeout: Duration
    private let lane: BlockingLane = BlockingLane(name: "alertmanager", timeout: .seconds(10))
    private var options: (value: HTTPClientOptions, until: ContinuousClock.Instant)?
    /// The `Date` of the last response, which is up to a second early, and when that arrived.
    private var clock: (milliseconds: Int64, at: ContinuousClock.Instant)?

    /// The text has no secrets.
    struct Failure: Error { let text: String }

    struct Listed {
        let alert: Alert
        let receivers: [String]
    }

    private struct Document: Codable {
        let labels: [String: String]
        let annotations: [String: String]?
        var startsAt: String?
        var endsAt: String?
        var receivers: [Receiver]?
    }

    private struct Receiver: Codable { let name: String }

    private static let path: String = "/api/v2/alerts"
    private static let maximumResponseBytes: Int = 128 << 20

    init(url: String, settings: NodeConfiguration.Alerts, timeout: Duration) {
        (self.url, self.settings, self.timeout) = (url, settings, timeout)
    }

    /// The cluster's alerts that are not resolved, silenced ones included.
    mutating func alerts(of sender: AlertSender, named name: Alert.Name? = nil) async throws(Failure) -> [Listed] {
        let matchers: [String] = sender.matchers + (name.map { [#"alertname="\#($0.rawValue)""#] } ?? [])
        let body: [UInt8] = try await request("?" + matchers.map { "filter=" + Words.percentEncoded($0) }.joined(separator: "&"))
        func labels(_ values: [String: String]?) -> [Target.Label] { values?.map { Target.Label(name: $0, value: $1) } ?? [] }
        do {
            return try JSONDecoder().decode([Document].self, from: Data(body)).map {
                Listed(
                    alert: Alert(labels: labels($0.labels), annotations: labels($0.annotations)), receivers: $0.receivers?.map(\.name) ?? []
                )
            }
        } catch {
            throw Failure(text: "its response is no list of alerts")
        }
    }

    mutating func post(_ postings: [Outbox.Posting]) async throws(Failure) {
        let now: Int64 =
            clock.map { $0.milliseconds + $0.at.duration(to: .now).wholeNanoseconds / 1_000_000 } ?? SystemClock.wall().milliseconds
        func time(in seconds: Int64) -> String { Timestamp(milliseconds: now + seconds * 1_000).description }
        func values(_ labels: [Target.Label]) -> [String: String] { Dictionary(labels.map { ($0.name, $0.value) }) { first, _ in first } }
        let documents: [Document] = postings.map { posting in
            Document(
                labels: values(posting.alert.labels), annotations: values(posting.alert.annotations),
                startsAt: time(in: posting.isFiring ? 1 : 0), endsAt: time(in: posting.isFiring ? 1 + Self.seconds(for: posting.alert) : 0))
        }
        let body: [UInt8]
        do {
            body = Array(try JSONEncoder().encode(documents))
        } catch {
            throw Failure(text: "the alerts cannot be encoded")
        }
        _ = try await request("", posting: body)
    }

    /// How long an alert fires unless it is sent again.
    private static func seconds(for alert: Alert) -> Int64 { alert.name == .heartbeat ? 20 : alert.name == .test ? 60 : 3_600 }

    private mutating func request(_ query: String, posting body: [UInt8]? = nil) async throws(Failure) -> [UInt8] {
        let client: HTTPClientOptions = try await currentOptions()
        let response: FetchedResponse
        do {
            response = try await fetch(
                url + Self.path + query, posting: body, options: client, limit: Self.maximumResponseBytes, timeout: timeout)
        } catch {
            options = nil
            throw Failure(text: error.description)
        }
        guard response.status == 200 else {
            options = nil
            let hint: String =
                switch response.status {
                case 401, 403: "; check --alert.alertmanager-config-file"
                case 404: "; the URL has to end before \(Self.path)"
                default: ""
                }
            throw Failure(text: "it responds with status \(response.status)" + hint)
        }
        // Without a valid header, this node's clock has to do.
        clock = response.date.flatMap(Timestamp.init(httpDate:)).map { ($0.milliseconds, .now) }
        return response.body
    }

    /// Read every minute and after a failure, so that tokens and certificates can rotate.
    private mutating func currentOptions() async throws(Failure) -> HTTPClientOptions {
        if let options, options.until > .now { return options.value }
        guard case .returned(let read, _) = await lane.run({ [settings] in Result { try settings.client() } }) else {
            throw Failure(text: "this node is too slow to read --alert.alertmanager-config-file")
        }
        switch read {
        case .failure(let error): throw Failure(text: "\(error)")
        case .success(let value):
            options = (value, .now + .seconds(60))
            return value
        }
    }
}

extension NodeConfiguration.Alerts {
    /// Waits for the disk.
    func client() throws(OptionError) -> HTTPClientOptions {
        guard let clientFile else { return HTTPClientOptions() }
        return try HTTPClientOptions(file: clientFile)
    }
}

extension Timestamp {
    /// Reads `Sun, 06 Nov 1994 08:49:37 GMT`, the only form that RFC 9110 lets a server send.
    init?(httpDate text: String) {
        let words: [Substring] = text.split(separator: " ")
        let months: [Substring] = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]
        guard words.count == 6, words[5] == "GMT", let month = months.firstIndex(of: words[2]) else { return nil }
        self.init("\(words[3])-\(month < 9 ? "0" : "")\(month + 1)-\(words[1])T\(words[4])Z")
    }
}
