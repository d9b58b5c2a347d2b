import Alerting
import ClusterHealth
import Foundation
import TestSupport
import Testing

/// A notification as `rules/alertmanager.tmpl` words it, rendered by Alertmanager's own engine.
struct ChatMessage {
    let title: String
    /// Of the text, without the empty ones.
    let lines: [String]

    /// An alert in one of Alertmanager's groups.
    struct Item {
        var labels: [String: String]
        var annotations: [String: String]
        var isFiring: Bool

        init(_ alert: Alert, isFiring: Bool) {
            labels = Dictionary(uniqueKeysWithValues: alert.labels.map { ($0.name, $0.value) })
            annotations = Dictionary(uniqueKeysWithValues: alert.annotations.map { ($0.name, $0.value) })
            self.isFiring = isFiring
        }

        init(labels: [String: String], annotations: [String: String], isFiring: Bool) {
            self.labels = labels
            self.annotations = annotations
            self.isFiring = isFiring
        }

        /// As Prometheus sends it.
        var bare: Item {
            var item: Item = self
            item.annotations = annotations.filter {
                ["title", "summary", "description", "page_url", "runbook_url", "external_labels"].contains($0.key)
            }
            return item
        }

        /// Alertmanager's, among alerts with the same label names.
        fileprivate var order: String { labels.keys.sorted().compactMap { labels[$0] }.joined(separator: "\0") }
    }

    init(_ items: [Item]) throws {
        let alerts: [[String: Any]] = items.sorted { ($0.labels.count, $0.order) < ($1.labels.count, $1.order) }.map {
            ["status": $0.isFiring ? "firing" : "resolved", "labels": $0.labels, "annotations": $0.annotations]
        }
        let data: [String: Any] = ["status": items.contains(where: \.isFiring) ? "firing" : "resolved", "alerts": alerts]
        let output: String = try withTemporaryFolder { folder in
            try JSONSerialization.data(withJSONObject: data).write(to: folder.appending(path: "data.json"))
            let (process, pipe): (Process, Pipe) = (Process(), Pipe())
            process.executableURL = URL(filePath: try #require(Programs.path(of: "amtool")))
            process.arguments = [
                "template", "render", "--template.glob=\(Repository.url("rules/alertmanager.tmpl").path)",
                "--template.data=\(folder.path)/data.json",
                "--template.text={{ template \"quorum.title\" . }}\n{{ template \"quorum.text\" . }}",
            ]
            (process.standardOutput, process.standardError) = (pipe, pipe)
            try process.run()
            let output: String = String(decoding: try pipe.fileHandleForReading.readToEnd() ?? Data(), as: UTF8.self)
            process.waitUntilExit()
            try #require(process.terminationStatus == 0, "\(output)")
            return output
        }
        let all: [String] = output.split(separator: "\n").map(String.init)
        (title, lines) = (all.first ?? "", Array(all.dropFirst()))
    }

    /// The title and the text, without the links.
    var words: [String] { [title] + lines.filter { !$0.contains("http://a:10310/") } }
}
