import CommandParsing
import ProbeHTTP
import ProbeOptions
import ProbeRuntime

/// How a command reads from a node's web port.
struct WebOptions: ParsableArguments {
    @Option(help: ArgumentHelp("A node's web port, as an http or https URL; instead of its socket.", valueName: "url"))
    var url: String?

    @Option(
        name: "http.config.file",
        help: ArgumentHelp("The CA, password and client certificate for --url, in Prometheus's HTTP client format.", valueName: "file"))
    var clientFile: String?

    func validate() throws {
        if url == nil, clientFile != nil { throw ValidationError("--http.config.file needs --url") }
    }

    /// The node at `--url`, or nil without that flag.
    func node() throws -> AskedNode? {
        do {
            return try url.map { try AskedNode.at(url: $0, options: clientFile.map { try HTTPClientOptions(file: $0) }, looksUp: true) }
        } catch let error as OptionError {
            throw ValidationError("\(error)")
        }
    }
}

extension AskedNode {
    /// Parses the value of `--url`, and returns the node at that URL.
    ///
    /// - Throws: `ValidationError` if the text is not a valid URL for a node, or if `options` has an invalid proxy.
    static func at(url text: String, options: HTTPClientOptions? = nil, looksUp: Bool = false) throws -> AskedNode {
        let invalid = "--url: \"\(text)\" is not http://host:port or https://host:port with an optional path"
        guard let url = HTTPURL(text), !text.contains(where: " ?#".contains), !url.host.contains(":") || text.contains("[") else {
            throw ValidationError(invalid)
        }
        // Refuse credentials in the URL, because every user of the machine can read a command line.
        guard url.credentials == nil else { throw ValidationError(invalid + ". A password belongs in --http.config.file") }
        // Build the origin by hand for an IPv6 address with a zone, such as `%eth0`, because `url.origin` drops the zone.
        var endpoint = HTTPEndpoint(
            origin: url.host.contains("%") ? "\(url.scheme)://[\(url.host)]:\(url.port)" : url.origin, options: options)
        guard endpoint.client.hasValidProxies else {
            throw ValidationError("--http.config.file: the proxy is no valid http, https or socks5 URL")
        }
        if looksUp { endpoint.lookUp(url.host) }
        var path = url.requestTarget
        while path.hasSuffix("/") { path.removeLast() }
        return AskedNode(name: text, endpoint: endpoint, path: path, isSocket: false)
    }

    /// Explains an HTTP status with which the web port demands TLS or a password. Returns nil for any other status.
    func explanation(ofStatus status: Int) -> String? {
        if status == 503 { return "\(name): responds with 503, as a node does that has too many requests; try again" }
        guard !isSocket, status == 401 || status == 400 && endpoint.origin.hasPrefix("http:") else { return nil }
        if status == 401, endpoint.client.options.authorization != nil { return "\(name): refuses the credentials of --http.config.file" }
        let need = status == 400 ? "TLS; use https://" : "a password; give basic_auth in --http.config.file"
        return "\(name): wants \(need), or on the node's own machine give --storage.path instead"
    }
}
