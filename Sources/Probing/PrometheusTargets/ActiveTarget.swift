import ClusterHealth
import DocumentFiles

/// An element of `activeTargets` in Prometheus's `/api/v1/targets`.
struct ActiveTarget {
    /// The `job_name` of its scrape configuration.
    let pool: String
    /// What Prometheus connects to.
    let endpoint: Endpoint
    let hasProbePath: Bool
    /// After relabelling.
    private(set) var labels: [String: String] = [:]
    /// The first value of each.
    private(set) var parameters: [String: String] = [:]
    /// 0 when Prometheus is too old to tell.
    let intervalMilliseconds: UInt32
    let timeoutMilliseconds: UInt32

    /// What blackbox_exporter takes off the scrape timeout.
    private static let timeoutOffsetMilliseconds: UInt32 = 500

    init?(_ node: ListNode) {
        guard let url = node["scrapeUrl"]?.text, case .map(let entries) = node["labels"]?.content else { return nil }
        for entry in entries where entry.value.text != "" { labels[entry.key] = entry.value.text }
        guard let pool = node["scrapePool"]?.text ?? labels["job"], !pool.isEmpty else { return nil }
        self.pool = pool
        let head = url.utf8.prefix { $0 != UInt8(ascii: "?") }
        endpoint = Endpoint(url)
        hasProbePath = Substring(head).hasSuffix("/probe")
        for pair in Array(url.utf8[head.endIndex...].dropFirst()).split(separator: UInt8(ascii: "&")).reversed() {
            let name = pair.prefix { $0 != UInt8(ascii: "=") }
            let value = Self.unescaped(pair.dropFirst(name.count + 1))
            parameters[Self.unescaped(name)] = value.isEmpty ? nil : value
        }
        intervalMilliseconds = Self.milliseconds(node["scrapeInterval"])
        let timeout = Self.milliseconds(node["scrapeTimeout"])
        timeoutMilliseconds = timeout > Self.timeoutOffsetMilliseconds ? timeout - Self.timeoutOffsetMilliseconds : timeout
    }

    /// Within what the probers support. Weeks and years do not parse, and are beyond it too.
    private static func milliseconds(_ node: ListNode?) -> UInt32 {
        guard let text = node?.text, !text.isEmpty else { return 0 }
        let range = RosterTiming.range
        let duration = min(max(DurationText.parse(text) ?? range.upperBound, range.lowerBound), range.upperBound)
        return UInt32((duration / .milliseconds(1)).rounded())
    }

    private static func unescaped(_ bytes: ArraySlice<UInt8>) -> String {
        var (result, rest) = ([UInt8](), bytes)
        while let byte = rest.popFirst() {
            if byte == UInt8(ascii: "%"), rest.count >= 2, let value = UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16) {
                result.append(value)
                rest = rest.dropFirst(2)
            } else {
                result.append(byte == UInt8(ascii: "+") ? 0x20 : byte)
            }
        }
        return String(decoding: result, as: UTF8.self)
    }
}

extension ListNode {
    var text: String? { if case .text(let text) = content { text } else { nil } }

    subscript(key: String) -> ListNode? {
        guard case .map(let entries) = content else { return nil }
        return entries.last { $0.key == key }?.value
    }
}
