package import Alerting
package import ClusterHealth
package import ExporterConfiguration
import Foundation
import JSONText
import ProbeHTTP
import ProbeOptions
import RaftCore
import StatusDocuments

/// A client for one Alertmanager's API. Copies of a client may be used concurrently.
package struct AlertmanagerClient: Sendable {
    package typealias Failure = DeliveryFailure

    package let url: String
    private let options: AlertmanagerOptions
    private let timeout: Duration
    /// The `Date` of the last response, if it had a valid one.
    package private(set) var date: WallTime?

    private struct Document: Codable {
        let labels: [String: String]
        let annotations: [String: String]?
        var startsAt: String?
        var endsAt: String?
        var updatedAt: String?
        var receivers: [Receiver]?
        var status: Status?

        struct Receiver: Codable { let name: String }
        struct Status: Codable {
            let state: String?
            let silencedBy: [String]?
        }
    }

    private static let path: String = "/api/v2/alerts"
    private static let maximumResponseBytes: Int = 128 << 20

    package init(url: String, settings: NodeConfiguration.Alerts, timeout: Duration) {
        self.url = url
        options = AlertmanagerOptions(settings)
        self.timeout = timeout
    }

    package mutating func perform(_ action: DeliveryRequest.Action) async -> DeliveryOutcome {
        do {
            switch action {
            case .read(let sender, let names): return .listed(try await alerts(of: sender, named: names))
            case .inspect(let sender, let targets): return .inspected(await inspect(sender, targets: targets))
            case .post(let postings):
                try await post(postings)
                return .accepted(date: date)
            }
        } catch {
            return .failed(error)
        }
    }

    /// The cluster's alerts that are not resolved, silenced ones included.
    package mutating func alerts(of sender: AlertSender, named names: [Alert.Name]? = nil) async throws(Failure) -> [ListedAlert] {
        let matchers: [String] = sender.matchers + (names.map { [#"alertname=~"\#($0.map(\.rawValue).joined(separator: "|"))""#] } ?? [])
        let query: String = matchers.map { "filter=" + Words.percentEncoded($0) }.joined(separator: "&")
        let body: [UInt8] = try await request(Self.path + "?" + query)
        func labels(_ values: [String: String]?) -> [Target.Label] { values?.map { Target.Label(name: $0, value: $1) } ?? [] }
        func time(_ text: String?) -> WallTime? {
            text.flatMap(Timestamp.init(withOffset:)).map { WallTime(milliseconds: $0.milliseconds) }
        }
        do {
            return try JSONDecoder().decode([Document].self, from: Data(body)).map { document in
                var listed: ListedAlert = ListedAlert(
                    Alert(labels: labels(document.labels), annotations: labels(document.annotations)),
                    startsAt: time(document.startsAt), endsAt: time(document.endsAt))
                listed.receivers = document.receivers?.map(\.name) ?? []
                listed.isSuppressed = document.status?.state == "suppressed"
                listed.isSilenced = document.status?.silencedBy?.isEmpty == false
                listed.updatedAt = time(document.updatedAt)
                return listed
            }
        } catch {
            throw Failure(text: "its response is no list of alerts")
        }
    }

    package mutating func post(_ postings: [Posting]) async throws(Failure) {
        func text(_ time: WallTime) -> String { Timestamp(milliseconds: time.milliseconds).description }
        func values(_ labels: [Target.Label]) -> [String: String] { Dictionary(labels.map { ($0.name, $0.value) }) { first, _ in first } }
        let documents: [Document] = postings.map {
            Document(
                labels: values($0.alert.labels), annotations: values($0.alert.annotations), startsAt: text($0.startsAt),
                endsAt: text($0.endsAt))
        }
        let body: [UInt8]
        do {
            body = try JSONText.encode(documents)
        } catch {
            throw Failure(text: "the alerts cannot be encoded")
        }
        // Alertmanager responds with an empty body, so HTML comes from something else, such as a proxy.
        guard try await request(Self.path, posting: body).first(where: { $0 > 32 }) != UInt8(ascii: "<") else {
            throw Failure(text: "it responds with a web page; a proxy may want a login")
        }
    }

    package mutating func request(_ path: String, method: String? = nil, posting body: [UInt8]? = nil) async throws(Failure) -> [UInt8] {
        let client: HTTPClientOptions = try await options.current()
        let response: FetchedResponse
        do {
            response = try await fetch(
                url + path, method: method, posting: body, options: client, limit: Self.maximumResponseBytes, timeout: timeout)
        } catch {
            options.doubt()
            throw Failure(text: error.description)
        }
        date = response.date.flatMap(httpTimestamp).map { WallTime(milliseconds: Int64($0) * 1_000) }
        guard response.status == 200 else {
            options.doubt()
            let hint: String =
                switch response.status {
                case 401, 403: "; check --alert.alertmanager-config-file"
                case 404 where path.hasPrefix("/api/"): "; the URL has to end before \(Self.path)"
                default: ""
                }
            throw Failure(
                text: "it responds with status \(response.status)" + hint, isAboutContent: [400, 413, 422].contains(response.status),
                date: date)
        }
        return response.body
    }
}

extension [AlertmanagerClient] {
    /// Runs `use` on all clients concurrently, and returns the results in the clients' order.
    package func each<Value: Sendable>(_ use: @escaping @Sendable (inout AlertmanagerClient) async -> Value) async -> [Value] {
        await withTaskGroup(of: (Int, Value).self) { group in
            for (position, client) in enumerated() {
                group.addTask {
                    var own: AlertmanagerClient = client
                    return (position, await use(&own))
                }
            }
            var found: [(Int, Value)] = []
            for await one in group { found.append(one) }
            return found.sorted { $0.0 < $1.0 }.map(\.1)
        }
    }
}
