import Addresses

extension ServiceSettings {
    /// The only SMTP port on which all versions of Alertmanager use implicit TLS. On other ports, Alertmanager uses STARTTLS.
    private static let tlsPort: UInt16 = 465
    private static let submissionPort: UInt16 = 587

    /// Parses `smtp://USER:PASSWORD@HOST:PORT?from=ADDRESS&to=ADDRESS`.
    static func mail(_ url: ReceiverURL, flag: String) throws(SetupError) -> ServiceSettings {
        guard url.path.isEmpty, !url.text.contains("#"), url.parameterNames.allSatisfy(["from", "to", "tls"].contains),
            url.values(of: "tls").allSatisfy({ $0 == "off" })
        else {
            throw SetupError(
                "\(flag) is not a mail server; allowed: smtp://USER:PASSWORD@HOST:PORT?from=ADDRESS&to=ADDRESS, optionally with &tls=off. "
                    + "In a password, write / as %2F, ? as %3F and # as %23")
        }
        let isSMTPS: Bool = url.address.scheme == "smtps"
        let port: UInt16 = url.address.port ?? (isSMTPS ? tlsPort : submissionPort)
        guard !isSMTPS || port == tlsPort else {
            throw SetupError("\(flag): Alertmanager begins with TLS only on port \(tlsPort). Use smtp:// for STARTTLS")
        }
        let login: (user: String, password: String)? = try login(url, flag: flag)
        let isPlain: Bool = url.parameterNames.contains("tls")
        guard !isPlain || (login == nil && port != tlsPort) else {
            throw SetupError("\(flag): tls=off is for a relay without a password, and not for port \(tlsPort)")
        }
        let senders: [String] = url.parameterNames.contains("from") ? url.values(of: "from") : [login?.user ?? ""]
        let recipients: [String] = url.values(of: "to").flatMap { $0.split(separator: ",").map(String.init) }
        guard senders.count == 1, isMailAddress(senders[0]) else {
            throw SetupError("\(flag) needs one sender; allowed: from=NAME@DOMAIN, or such an address as the user")
        }
        guard !recipients.isEmpty, recipients.allSatisfy(isMailAddress) else {
            throw SetupError("\(flag) needs recipients; allowed: to=NAME@DOMAIN, with commas between several. Quote the URL in a shell")
        }
        let host: String = url.address.isIPv6 ? "[\(url.host)]" : url.host
        var lines: [String] = ["smarthost: \(yamlText("\(host):\(port)"))"]
        if let login { lines += ["auth_username: \(yamlText(login.user))", "auth_password: \(yamlText(login.password))"] }
        // `require_tls` means STARTTLS, which a connection that began with TLS does not offer.
        lines.append("require_tls: \(!isPlain && port != tlsPort)")
        lines += [
            "from: \(yamlText(senders[0]))", "send_resolved: true",
            "headers: {Subject: '\(title)'}", "text: '\(text)'", #"html: """#,
        ]
        var seen: Set<String> = []
        return ServiceSettings(
            integration: "email", lines: lines, recipients: recipients.filter { seen.insert($0).inserted },
            senderDomain: String(senders[0].drop { $0 != "@" }.dropFirst()))
    }

    private static func login(_ url: ReceiverURL, flag: String) throws(SetupError) -> (user: String, password: String)? {
        guard let bytes = url.address.credentials else { return nil }
        let parts: [ArraySlice<UInt8>] = bytes.split(separator: .colon, maxSplits: 1, omittingEmptySubsequences: false)
        guard parts.count == 2, !parts.contains(where: \.isEmpty), bytes[...].text.utf8.elementsEqual(bytes), !bytes.contains(0) else {
            throw SetupError("\(flag) needs both a user and a password, in UTF-8, or neither")
        }
        return (parts[0].text, parts[1].text)
    }

    /// Whether the text is a mail address. Braces are refused, because Alertmanager runs an address as a template.
    private static func isMailAddress(_ text: String) -> Bool {
        let parts: [Substring] = text.split(separator: "@", omittingEmptySubsequences: false)
        let atoms: [Substring] = parts.flatMap { $0.split(separator: ".", omittingEmptySubsequences: false) }
        return parts.count == 2
            && atoms.allSatisfy { !$0.isEmpty && $0.utf8.allSatisfy { $0.isLetter || $0.isDigit || "!#$%&'*+-/=?^_|~".utf8.contains($0) } }
    }
}
