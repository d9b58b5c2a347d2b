import Addresses

/// Where Alertmanager sends notifications. Whoever knows the URL can post there, so no message repeats it.
struct ReceiverURL: Equatable, Sendable {
    /// Visible ASCII that needs no escape between double quotes in YAML, and that Alertmanager cannot take for a template.
    let text: String
    let isSlack: Bool

    private static let maximumBytes: Int = 4_096

    init(_ text: String, flag: String) throws(SetupError) {
        let bytes: [UInt8] = Array(text.utf8)
        guard bytes.count <= ReceiverURL.maximumBytes, text.hasPrefix("https://") || text.hasPrefix("http://") else {
            throw SetupError("\(flag) is not a URL; allowed: https://… or http://…, with at most \(ReceiverURL.maximumBytes) bytes")
        }
        guard bytes.allSatisfy({ $0.isVisible && !#""\{}<>`"#.utf8.contains($0) }), !text.contains(/%(?![0-9A-Fa-f]{2})/) else {
            throw SetupError("\(flag) has a character that must be percent-encoded, such as a space, a quote, a brace or a lone %")
        }
        do throws(AddressError) {
            isSlack = ["hooks.slack.com", "hooks.slack-gov.com"].contains(try Address(text).host.lowercased())
        } catch {
            throw SetupError("\(flag) has no usable host or port")
        }
        self.text = text
    }
}
