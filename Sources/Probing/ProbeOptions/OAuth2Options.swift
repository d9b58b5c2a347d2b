import Synchronization

/// An `oauth2` section, with the content of the files that it names.
///
/// Instances are compared by identity, and each reload creates a new instance. So a token is never reused with reloaded options.
public final class OAuth2Options: Hashable, Sendable {
    public let clientID: String
    public let clientSecret: Secret
    /// The URL is a `Secret`, because its query may hold one.
    public let tokenURL: Secret
    /// The form fields of a token request, without the client's credentials.
    public let parameters: [String: Secret]
    public let tls: TLSOptions
    public let proxy: ProxyOptions
    private let attachment: Mutex<AnyObject?> = Mutex(nil)

    private static let grant: String = "client_credentials"
    private static let jwtGrant: String = "urn:ietf:params:oauth:grant-type:jwt-bearer"
    /// The options of the JWT grant. They have no effect on the grant of client credentials.
    private static let jwtKeys: [String] = [
        "client_certificate_key_id", "client_certificate_key", "client_certificate_key_file", "client_certificate_key_ref",
        "signature_algorithm", "iss", "audience", "claims",
    ]

    /// Reads the options from the YAML mapping under `oauth2`.
    init(_ section: OptionSection) throws(OptionError) {
        let id: String? = try section.string("client_id")
        let url: String? = try section.string("token_url")
        clientSecret = section.conceal(try section.credential("client_secret") ?? "")
        parameters = try Self.parameters(section)
        tls = try TLSOptions(section.section("tls_config"))
        proxy = try ProxyOptions(section)
        let grant: String = try section.string("grant_type") ?? Self.grant
        if grant == Self.jwtGrant { section.unsupported("OAuth2's JWT grant", key: "grant_type") }
        if grant != Self.grant { section.unusable("grant_type", "has an invalid value; allowed: \(Self.grant)") }
        for key in Self.jwtKeys where section.has(key) && grant == Self.grant {
            section.ignore(key, "is ignored, because it belongs to the JWT grant; endpoint_params adds to a token request")
        }
        guard let id, let url else {
            // Report an unknown key first, because a misspelling explains why the key is missing.
            try section.rejectUnknownKeys()
            throw section.error(id == nil ? "client_id" : "token_url", "is missing in oauth2")
        }
        if !["http://", "https://"].contains(where: url.lowercased().hasPrefix) {
            section.unusable("token_url", "is no URL with http:// or https://")
        }
        clientID = id
        tokenURL = Secret(url)
    }

    /// Returns the object that all clients with these options share, such as their token cache. The first call creates it with `make`.
    public func shared<Value: AnyObject & Sendable>(_ make: @Sendable () -> Value) -> Value {
        attachment.withLock { attachment in
            if let known = attachment as? Value { return known }
            let made: Value = make()
            attachment = made
            return made
        }
    }

    public static func == (one: OAuth2Options, other: OAuth2Options) -> Bool { one === other }

    public func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }

    private static func parameters(_ section: OptionSection) throws(OptionError) -> [String: Secret] {
        var form: [String: Secret] = ["grant_type": Secret(grant)]
        let scopes: [String] = try section.strings("scopes")
        let own: OptionSection = try section.section("endpoint_params")
        if !scopes.isEmpty { form["scope"] = Secret(scopes.joined(separator: " ")) }
        for name in own.keys {
            if name == "scope", !scopes.isEmpty { own.unusable(name, "and scopes are both given; allowed: one of them") }
            let value: String = try own.string(name) ?? ""
            form[name] = PrivateKeys.isCredentialHeader(name) ? own.conceal(value) : Secret(value)
        }
        return form
    }
}
