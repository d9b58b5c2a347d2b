import Addresses

/// Where Alertmanager sends notifications. Whoever knows the URL can post there, so no message repeats it.
struct ReceiverURL: Equatable, Sendable {
    /// The URL, in visible ASCII that Alertmanager cannot take for a template.
    let text: String
    let address: Address

    private static let maximumBytes: Int = 4_096

    init(_ text: String, flag: String, schemes: [String] = ["https", "http"]) throws(SetupError) {
        let bytes: [UInt8] = Array(text.utf8)
        guard bytes.count <= ReceiverURL.maximumBytes, schemes.contains(where: { text.hasPrefix($0 + "://") }) else {
            let allowed: String = schemes.map { $0 + "://…" }.joined(separator: " or ")
            throw SetupError("\(flag) is not a URL; allowed: \(allowed), with at most \(ReceiverURL.maximumBytes) bytes")
        }
        guard bytes.allSatisfy({ $0.isVisible && !#""\{}<>`"#.utf8.contains($0) }), !text.contains(/%(?![0-9A-Fa-f]{2})/) else {
            throw SetupError("\(flag) has a character that must be percent-encoded, such as a space, a quote, a brace or a lone %")
        }
        do throws(AddressError) {
            address = try Address(text)
        } catch {
            throw SetupError("\(flag) has no usable host or port. In a password, write / as %2F, ? as %3F and # as %23")
        }
        self.text = text
    }

    var host: String { address.host.lowercased() }

    func isIn(_ domains: String...) -> Bool { domains.contains { host == $0 || host.hasSuffix("." + $0) } }

    /// Whether the URL is a browser link to a channel, an invitation or a service's settings. Such a link accepts no notifications.
    var isPageForPeople: Bool {
        if isIn("discord.com", "discordapp.com") { return !path.contains("webhooks") }
        if isIn("slack.com") { return !isIn("hooks.slack.com") && path.first != "api" }
        if isIn("pagerduty.com") { return !host.hasPrefix("events.") }
        return isIn("discord.gg", "t.me", "web.telegram.org", "teams.microsoft.com", "teams.live.com")
    }

    /// The URL without the query and the fragment.
    var withoutQuery: String { String(text.prefix { $0 != "?" && $0 != "#" }) }

    /// The segments of the URL's path.
    var path: [Substring] { (address.path ?? "").prefix { $0 != "?" }.split(separator: "/") }

    /// The query as written, without the question mark.
    var query: Substring { (address.path ?? "").drop { $0 != "?" }.dropFirst() }

    /// The decoded values of a parameter of the query. A plus sign stays, because mail addresses have it.
    func values(of name: String) -> [String] { parameters.filter { $0.name == name }.map(\.value) }

    var parameterNames: [String] { parameters.map(\.name) }

    private var parameters: [(name: String, value: String)] {
        query.split(separator: "&").map { pair in
            let name: Substring = pair.prefix { $0 != "=" }
            return (String(name), Array(pair.dropFirst(name.count + 1).utf8)[...].percentDecoded[...].text)
        }
    }
}
