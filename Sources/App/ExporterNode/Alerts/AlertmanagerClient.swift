import Alerting
import ClusterHealth
import DocumentFiles
import ExporterConfiguration
import Foundation
import ProbeHTTP
import ProbeOptions
import RaftCore
import StatusDocuments

/// Requests to one Alertmanager's API. Copies may be used at the same time.
struct AlertmanagerClient {
    typealias Failure = DeliveryFailure

    let url: String
    private let options: AlertmanagerOptions
    private let timeout: Duration
    /// The `Date` of the last response, if it had a valid one.
    private(set) var date: WallTime?

    private struct Document: Codable {
        let labels: [String: String]
        let annotations: [String: String]?
        var startsAt: String?
        var endsAt: String?
        var receivers: [Receiver]?
        var status: Status?

        struct Receiver: Codable { let name: String }
        struct Status: Codable { let state: String? }
    }

    private static let path: String = "/api/v2/alerts"
    private static let maximumResponseBytes: Int = 128 << 20

    init(url: String, settings: NodeConfiguration.Alerts, timeout: Duration) {
        (self.url, options, self.timeout) = (url, AlertmanagerOptions(settings), timeout)
    }

    mutating func perform(_ action: DeliveryRequest.Action) async -> DeliveryOutcome {
        do {
            switch action {
            case .read(let sender, let name): return .listed(try await alerts(of: sender, named: name))
            case .post(let postings):
                try await post(postings)
                return .accepted(date: date)
            }
        } catch {
            return .failed(error)
        }
    }

    /// The cluster's alerts that are not resolved, silenced ones included.
    mutating func alerts(of sender: AlertSender, named name: Alert.Name? = nil) async throws(Failure) -> [ListedAlert] {
        let matchers: [String] = sender.matchers + (name.map { [#"alertname="\#($0.rawValue)""#] } ?? [])
        let query: String = matchers.map { "filter=" + Words.percentEncoded($0) }.joined(separator: "&")
        let body: [UInt8] = try await request(Self.path + "?" + query)
        func labels(_ values: [String: String]?) -> [Target.Label] { values?.map { Target.Label(name: $0, value: $1) } ?? [] }
        do {
            return try JSONDecoder().decode([Document].self, from: Data(body)).map { document in
                var listed: ListedAlert = ListedAlert(
                    Alert(labels: labels(document.labels), annotations: labels(document.annotations)),
                    startsAt: document.startsAt.flatMap { Timestamp($0) }.map { WallTime(milliseconds: $0.milliseconds) })
                (listed.receivers, listed.isSuppressed) = (document.receivers?.map(\.name) ?? [], document.status?.state == "suppressed")
                return listed
            }
        } catch {
            throw Failure(text: "its response is no list of alerts")
        }
    }

    mutating func post(_ postings: [Posting]) async throws(Failure) {
        func text(_ time: WallTime) -> String { Timestamp(milliseconds: time.milliseconds).description }
        func values(_ labels: [Target.Label]) -> [String: String] { Dictionary(labels.map { ($0.name, $0.value) }) { first, _ in first } }
        let documents: [Document] = postings.map {
            Document(
                labels: values($0.alert.labels), annotations: values($0.alert.annotations), startsAt: text($0.startsAt),
                endsAt: text($0.endsAt))
        }
        let body: [UInt8]
        do {
            body = Array(try JSONEncoder().encode(documents))
        } catch {
            throw Failure(text: "the alerts cannot be encoded")
        }
        // Alertmanager's own response is empty.
        guard try await request(Self.path, posting: body).first(where: { $0 > 32 }) != UInt8(ascii: "<") else {
            throw Failure(text: "it responds with a web page; a proxy may want a login")
        }
    }

    /// The receivers that send nothing. Nil when its configuration cannot be read.
    mutating func emptyReceivers() async -> [String]? {
        struct Status: Decodable {
            struct Configuration: Decodable { let original: String }
            let config: Configuration
        }
        func entries(_ node: ListNode) -> [ListEntry] { if case .map(let entries) = node.content { entries } else { [] } }
        func items(_ node: ListNode) -> [ListNode] { if case .list(let items) = node.content { items } else { [] } }
        let root: ListNode
        do {
            let status: Status = try JSONDecoder().decode(Status.self, from: Data(try await request("/api/v2/status")))
            root = try YAMLList.read(Array(status.config.original.utf8)).root
        } catch {
            return nil
        }
        guard let receivers = entries(root).last(where: { $0.key == "receivers" }) else { return nil }
        return items(receivers.value).map(entries).compactMap { receiver in
            guard case .text(let name)? = receiver.last(where: { $0.key == "name" })?.value.content else { return nil }
            return receiver.contains { $0.key.hasSuffix("_configs") && !items($0.value).isEmpty } ? nil : name
        }
    }

    mutating func request(_ path: String, method: String? = nil, posting body: [UInt8]? = nil) async throws(Failure) -> [UInt8] {
        let client: HTTPClientOptions = try await options.current()
        let response: FetchedResponse
        do {
            response = try await fetch(
                url + path, method: method, posting: body, options: client, limit: Self.maximumResponseBytes, timeout: timeout)
        } catch {
            options.doubt()
            throw Failure(text: error.description)
        }
        date = response.date.flatMap(Timestamp.init(httpDate:)).map { WallTime(milliseconds: $0.milliseconds) }
        guard response.status == 200 else {
            options.doubt()
            let hint: String =
                switch response.status {
                case 401, 403: "; check --alert.alertmanager-config-file"
                case 404: "; the URL has to end before \(Self.path)"
                default: ""
                }
            throw Failure(
                text: "it responds with status \(response.status)" + hint, isAboutContent: [400, 413, 422].contains(response.status),
                date: date)
        }
        return response.body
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
