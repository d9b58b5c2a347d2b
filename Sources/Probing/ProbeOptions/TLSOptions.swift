/// A `tls_config`, with the content of the files that it names.
public struct TLSOptions: Hashable, Sendable {
    public var insecureSkipVerify = false
    public var serverName: String?
    /// The CA certificates as PEM; nil for the system's CAs.
    public var ca: String?
    /// The client's chain as PEM. Usable options have both it and `key`, or neither.
    public var certificate: String?
    public var key: Secret?
    /// Nil for the default, TLS 1.2.
    public var minimumVersion: Version?
    public var maximumVersion: Version?

    /// The raw value is the number on the wire.
    public enum Version: UInt16, Sendable {
        case tls10 = 0x301
        case tls11, tls12, tls13
    }

    private static let versions: [String: Version] = ["TLS10": .tls10, "TLS11": .tls11, "TLS12": .tls12, "TLS13": .tls13]

    public init() {}

    /// Reads the options from the YAML mapping under `tls_config`.
    public init(_ section: OptionSection) throws(OptionError) {
        insecureSkipVerify = try section.bool("insecure_skip_verify") ?? false
        serverName = try section.string("server_name")
        ca = try section.credential("ca")
        certificate = try section.credential("cert")
        key = try section.credential("key").map(Secret.init)
        minimumVersion = try section.choice("min_version", of: Self.versions)
        maximumVersion = try section.choice("max_version", of: Self.versions)
        if section.obstacle == nil, (certificate == nil) != (key == nil) {
            throw section.error(key == nil ? "key_file" : "cert_file", "is missing; a client certificate and its key go together")
        }
        for (name, text) in [("ca", ca), ("cert", certificate), ("key", key?.revealed)] where text?.contains("-----BEGIN ") == false {
            section.warn(section.has(name) ? name : name + "_file", "is not PEM, so handshakes that need it have no result")
        }
        if let minimumVersion, let maximumVersion, maximumVersion.rawValue < minimumVersion.rawValue {
            section.unusable("max_version", "is below min_version")
        }
    }
}
