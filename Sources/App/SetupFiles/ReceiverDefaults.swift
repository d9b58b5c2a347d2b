/// The settings that generated receivers copy from the rest of the set-up. They must be copied, because in Alertmanager a receiver's
/// setting replaces the global one instead of being merged with it.
struct ReceiverDefaults: Sendable {
    /// Alertmanager's `global`. Nil for the user's own Alertmanager, whose settings `init` cannot see.
    var global: YAMLValue?
    var hosts: [String] = []

    /// A receiver's `http_config`, with redirects turned off. A client that follows 301 or 302 drops the body, and Alertmanager would count
    /// the notification as sent.
    var http: String {
        var settings: YAMLValue = global?["http_config"] ?? .nothing
        settings["follow_redirects"] = .text("false")
        return "http_config: " + settings.flow
    }

    /// The `http_config` for Webex, which needs `authorization`. Other credentials are removed, because Alertmanager allows only one kind.
    var webexHTTP: String {
        var settings: YAMLValue = global?["http_config"] ?? .nothing
        for key in ["basic_auth", "oauth2", "bearer_token", "bearer_token_file"] { settings[key] = nil }
        settings["authorization"] = settings["authorization"] ?? .map([YAMLValue.Entry(key: "credentials", value: .text("none"))])
        return "http_config: " + settings.flow
    }

    /// The SMTP `hello` setting, with a fully qualified name, because many relays refuse Alertmanager's default `localhost`. All machines
    /// use the same name, because they share one configuration.
    ///
    /// - Returns: nil if a global `smtp_hello` may apply.
    func hello(senderDomain: String) -> String? {
        guard let global, global["smtp_hello"] == nil else { return nil }
        let name: String? = hosts.first { $0.contains(".") && $0.last?.isLetter == true && !$0.contains("localhost") }
        return "hello: " + yamlText(name ?? senderDomain)
    }
}
