import Diagnostics

/// Builds a `WebFile` from the parsed YAML settings, and collects all errors.
struct WebFileReader {
    private typealias Options = WebFileOptions

    private let path: String
    private let files: ConfigurationFiles
    private let hasTLS: Bool
    private let source: YAMLSource
    private var settings: SettingsReader

    init(path: String, source: YAMLSource, files: ConfigurationFiles) {
        self.path = path
        self.files = files
        // As in exporter-toolkit, versions and ciphers alone do not turn TLS on.
        let tuning = [
            Options.minimumVersion.description, Options.maximumVersion.description, Options.cipherSuites.description,
            Options.prefersServerSuites.description, Options.curves.description,
        ].map(\.key)
        hasTLS = source.settings.keys.contains { $0.hasPrefix("tls_server_config.") && !tuning.contains($0) }
        self.source = source
        settings = SettingsReader(settings: source.settings, errors: source.errors)
    }

    mutating func read() throws(ConfigurationErrors) -> WebFile {
        let tls = hasTLS ? readTLS() : nil
        let users = readUsers()
        let headers = Options.headers.compactMap { option in
            settings.value(of: option).map {
                WebFile.Header(name: String(option.description.key.dropFirst(Options.headerPrefix.count)), value: $0.value)
            }
        }
        // These options are read only to report invalid values.
        _ = settings.value(of: Options.http2)
        for option in Options.unsupported { _ = settings.value(of: option) }
        guard settings.errors.isEmpty else { throw ConfigurationErrors(settings.errors) }
        // These come last, because a section with a misspelt key looks empty too.
        let noPassword: Remark? = source.error(ifEmpty: [Options.users.description.key], so: "the web port has no password")
        let unprotected: [Remark] = [noPassword, hasTLS ? tls.flatMap(clientError) : plainTextError].compactMap(\.self)
        guard unprotected.isEmpty else { throw ConfigurationErrors(unprotected) }
        return WebFile(path: path, tls: tls, users: users, headers: headers)
    }

    /// The error for a file that mentions TLS, but does not turn it on.
    private var plainTextError: Remark? {
        guard source.settings.keys.contains(where: { $0.hasPrefix("tls_server_config.") }) else {
            let keys = [Options.certificateFile, Options.certificate].map(\.description.key)
            return source.error(ifEmpty: keys + ["tls_server_config"], so: "the web port has no TLS")
        }
        return Remark(
            .finding, at: Remark.Place(path),
            "tls_server_config has no certificate, so the web port has no TLS; add cert_file and key_file, or remove the section")
    }

    private func clientError(_ tls: WebFile.TLS) -> Remark? {
        guard tls.clientCertificates != .none else {
            return source.error(ifEmpty: [Options.clientCertificates.description.key], so: "clients need no certificate")
        }
        return source.error(ifEmpty: [Options.allowedClientNames.description.key], so: "clients may have any name")
    }

    // MARK: TLS

    private mutating func readTLS() -> WebFile.TLS? {
        let certificate = readPEM(Options.certificate, orFile: Options.certificateFile, isNeeded: true)
        let key = readPEM(Options.key, orFile: Options.keyFile, isNeeded: true)
        let ca = readPEM(Options.clientCA, orFile: Options.clientCAFile, isNeeded: false)
        let clients = settings.value(of: Options.clientCertificates)
        let names = settings.values(of: Options.allowedClientNames) ?? []
        let minimum = settings.value(of: Options.minimumVersion)
        let maximum = settings.value(of: Options.maximumVersion)
        let suites = settings.values(of: Options.cipherSuites)?.map(\.value) ?? []
        let curves = settings.values(of: Options.curves)?.map(\.value) ?? []
        _ = settings.value(of: Options.prefersServerSuites)
        guard let clients, let minimum, let maximum else { return nil }
        check(clients.value, names)
        if minimum.value.rawValue > maximum.value.rawValue {
            settings.note(minimum.place, minimum.value.rawValue, "is above max_version", allowed: "at most \(maximum.value.rawValue)")
        }
        guard let certificate, let key else { return nil }
        return WebFile.TLS(
            certificate: certificate, key: key, clientCA: ca, clientCertificates: clients.value,
            allowedClientNames: names.map(\.value), minimumVersion: minimum.value, maximumVersion: maximum.value, cipherSuites: suites,
            curves: curves)
    }

    /// Reports combinations of client certificate settings that would be ineffective or dangerous.
    private mutating func check(_ clients: WebFile.ClientCertificates, _ names: [Located<String>]) {
        let hasCA = settings.isGiven(Options.clientCA) || settings.isGiven(Options.clientCAFile)
        if hasCA, !clients.isVerified {
            settings.note(
                "\(path): tls_server_config.client_ca_file has no effect with client_auth_type \(clients.rawValue); allowed: "
                    + "RequireAndVerifyClientCert, VerifyClientCertIfGiven")
        }
        if !hasCA, clients.isVerified {
            settings.note("\(path): tls_server_config.client_ca_file is missing; client_auth_type \(clients.rawValue) needs it")
        }
        if let name = names.first, !clients.isRequired {
            settings.note(
                name.place, name.value, "has no effect with client_auth_type \(clients.rawValue)",
                allowed: "RequireAndVerifyClientCert, RequireAnyClientCert")
        }
    }

    private mutating func readPEM(
        _ inline: ConfigurationOption<String>, orFile file: ConfigurationOption<String>, isNeeded: Bool
    ) -> WebFile.PEM? {
        guard let named = settings.value(of: file) else {
            if let text = settings.value(of: inline) {
                return WebFile.PEM(place: "\(text.place)", file: nil, bytes: Array(text.value.utf8))
            }
            if isNeeded, !settings.isGiven(file), !settings.isGiven(inline) {
                settings.note("\(path): \(file.description.key) is missing; TLS needs a certificate and its key")
            }
            return nil
        }
        if settings.isGiven(inline) {
            settings.note(named.place, named.value, "is given beside \(inline.description.key)", allowed: "one of them")
            return nil
        }
        do throws(FileProblem) {
            return WebFile.PEM(place: "\(named.place)", file: named.value, bytes: try files.read(resolved(named.value)))
        } catch {
            settings.note(named.place, named.value, error.text, allowed: "a readable PEM file")
            return nil
        }
    }

    /// Resolves a relative path against the web file's directory instead of the working directory.
    private func resolved(_ name: String) -> String {
        guard !name.hasPrefix("/"), let slash = path.lastIndex(of: "/") else { return name }
        return path[...slash] + name
    }

    // MARK: Passwords

    private mutating func readUsers() -> [String: String] {
        var users: [String: String] = [:]
        for entry in settings.values(of: Options.users) ?? [] {
            // The entry is `name:hash`, as in an htpasswd file. Split at the last colon, because a hash contains none.
            let colon = entry.value.lastIndex(of: ":") ?? entry.value.startIndex
            let name = String(entry.value[..<colon])
            let hash = String(entry.value[colon...].dropFirst())
            if let end = name.firstIndex(of: ":"), let problem = BcryptHash.problem(of: hash) {
                // Show the name only up to its first colon, because the rest may be part of a plaintext password that contains colons.
                settings.note("\(entry.place): the password of \(ErrorText.quoted(String(name[..<end]))) \(problem)")
            } else if name.isEmpty || name.contains(":") {
                settings.note("\(entry.place): \(ErrorText.quoted(name)) is not a user's name; allowed: a text without a colon")
            } else if let problem = BcryptHash.problem(of: hash) {
                // The hash itself stays out of logs.
                settings.note("\(entry.place): the password of \(ErrorText.quoted(name)) \(problem)")
            } else {
                users[name] = hash
            }
        }
        return users
    }
}

/// The text form of bcrypt: `$2y$10$`, 22 characters of salt and 31 of hash.
enum BcryptHash {
    /// The accepted bcrypt costs. Each step doubles the time of a check, which takes about 60 ms at 10 and 4 s at 16.
    static let allowedCosts = 4...16

    /// Returns why the text is not a usable bcrypt hash, or nil if it is usable.
    static func problem(of hash: String) -> String? {
        let parts = hash.split(separator: "$", omittingEmptySubsequences: false)
        guard parts.count == 4, parts[0].isEmpty, ["2a", "2b", "2y"].contains(parts[1]), parts[2].utf8.count == 2,
            let cost = Int(parts[2]), parts[3].utf8.count == 53, parts[3].utf8.allSatisfy(isDigit)
        else { return "is not hashed with bcrypt; allowed: what 'htpasswd -nBC 10 NAME' prints behind the colon" }
        guard allowedCosts.contains(cost) else {
            return "has the cost \(cost); allowed: \(allowedCosts.lowerBound) to \(allowedCosts.upperBound), such as 10"
        }
        return nil
    }

    private static func isDigit(_ byte: UInt8) -> Bool {
        switch byte {
        case 0x2E...0x39, 0x41...0x5A, 0x61...0x7A: true
        default: false
        }
    }
}
