import Addresses
import ClusterHealth
import DocumentFiles

/// How an option's text becomes a value.
enum ValueParsers {
    /// The longest path or URL.
    static let maximumTextBytes = 1_024

    static func boolean(_ text: String) throws(ValueProblem) -> Bool {
        switch text.lowercased() {
        case "true": return true
        case "false": return false
        default: throw ValueProblem(found: "is not a boolean", allowed: "true, false")
        }
    }

    static func integer(_ range: ClosedRange<Int>) -> @Sendable (String) throws(ValueProblem) -> Int {
        { text throws(ValueProblem) in
            let allowed = "a whole number from \(range.lowerBound) to \(range.upperBound)"
            guard let number = Int(text) else { throw ValueProblem(found: "is not a whole number", allowed: allowed) }
            guard range.contains(number) else { throw ValueProblem(found: "is out of range", allowed: allowed) }
            return number
        }
    }

    static func duration(_ minimum: Duration, _ maximum: Duration) -> @Sendable (String) throws(ValueProblem) -> Duration {
        { text throws(ValueProblem) in
            let allowed = "a duration such as 1m30s or 100ms, from \(DurationText.format(minimum)) to \(DurationText.format(maximum))"
            guard let duration = DurationText.parse(text) else { throw ValueProblem(found: "is not a duration", allowed: allowed) }
            guard duration >= minimum else { throw ValueProblem(found: "is too short", allowed: allowed) }
            guard duration <= maximum else { throw ValueProblem(found: "is too long", allowed: allowed) }
            return duration
        }
    }

    static func choice<Choice: RawRepresentable & CaseIterable & Sendable>(
        _: Choice.Type
    ) -> @Sendable (String) throws(ValueProblem) -> Choice where Choice.RawValue == String {
        { text throws(ValueProblem) in
            guard let choice = Choice.allCases.first(where: { $0.rawValue.lowercased() == text.lowercased() }) else {
                throw ValueProblem(found: "is unknown", allowed: Choice.allCases.map(\.rawValue).joined(separator: ", "))
            }
            return choice
        }
    }

    /// Parses a log level. Also accepts the names that other programs use, such as `warning`.
    static func logLevel(_ text: String) throws(ValueProblem) -> NodeConfiguration.Log.Level {
        switch text.lowercased() {
        case "trace": .debug
        case "notice": .info
        case "warning": .warn
        case "critical": .error
        default: try choice(NodeConfiguration.Log.Level.self)(text)
        }
    }

    /// A cluster's or a member's name.
    static func name(_ text: String) throws(ValueProblem) -> String {
        guard (1...63).contains(text.utf8.count), text.utf8.allSatisfy(isNameByte) else {
            throw ValueProblem(found: "is not a name", allowed: "1 to 63 of the characters A-Z a-z 0-9 . _ -")
        }
        return text
    }

    /// Parses one initial member, written as `name=host:port`.
    static func initialMember(_ text: String) throws(ValueProblem) -> NodeConfiguration.InitialMember {
        let allowed = "name=host:port, and a comma without spaces before the next one"
        guard !text.isEmpty else { throw ValueProblem(found: "is no member", allowed: allowed) }
        guard !text.contains(" ") else { throw ValueProblem(found: "has a space in it", allowed: allowed) }
        guard let equals = text.firstIndex(of: "=") else { throw ValueProblem(found: "has no =", allowed: "name=host:port") }
        return NodeConfiguration.InitialMember(
            name: try name(String(text[..<equals])), address: try HostAndPort.dialled(String(text[text.index(after: equals)...])))
    }

    static func path(_ text: String) throws(ValueProblem) -> String {
        guard (1...maximumTextBytes).contains(text.utf8.count), !text.utf8.contains(0) else {
            throw ValueProblem(found: "is not a path", allowed: "a path of 1 to \(maximumTextBytes) bytes")
        }
        return text
    }

    /// The longest path of a socket that the system takes, in bytes.
    static let maximumSocketPathBytes = 107

    static func socketPath(_ text: String) throws(ValueProblem) -> String {
        guard (1...maximumSocketPathBytes).contains(text.utf8.count), !text.utf8.contains(0), !text.hasSuffix("/") else {
            throw ValueProblem(found: "is no path for a socket", allowed: "a file's path of 1 to \(maximumSocketPathBytes) bytes")
        }
        return text
    }

    /// Parses a URL such as `http://host:port/path` or `https://…`, and removes trailing slashes.
    static func url(_ text: String) throws(ValueProblem) -> String {
        let problem = ValueProblem(
            found: "is not a usable URL", allowed: "http://host:port or https://host:port with an optional path, no user, query or fragment"
        )
        guard text.utf8.count <= maximumTextBytes, text.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }) else { throw problem }
        guard let scheme = ["http://", "https://"].first(where: { text.hasPrefix($0) }) else { throw problem }
        var rest = text.dropFirst(scheme.count)
        while rest.hasSuffix("/") { rest = rest.dropLast() }
        guard !rest.contains(where: { "@?#\\\"<>".contains($0) }) else { throw problem }
        let authority = rest.prefix { $0 != "/" }
        let hasPort = !authority.hasSuffix("]") && authority.contains(":")
        let withPort = hasPort ? String(authority) : authority + ":80"
        do { _ = try HostAndPort.dialled(withPort) } catch { throw problem }
        return scheme + rest
    }

    /// Returns a parser like `url` whose error for a URL with credentials tells the user to put them in the file of `flag`.
    static func serverURL(credentialsIn flag: String) -> @Sendable (String) throws(ValueProblem) -> String {
        { text throws(ValueProblem) in
            guard !text.contains("@") else {
                throw ValueProblem(
                    found: "has a user or password",
                    allowed: "the URL without them, and basic_auth: {username: NAME, password_file: FILE} in the file of \(flag)")
            }
            return try url(text)
        }
    }

    /// Parses the path of the metrics, and rejects a path that another page uses.
    static func telemetryPath(_ text: String) throws(ValueProblem) -> String {
        let allowed = "a path that begins with / and has the characters A-Z a-z 0-9 . _ - / only"
        let segments = text.split(separator: "/", omittingEmptySubsequences: false).dropFirst()
        guard text.hasPrefix("/"), text.utf8.count <= maximumTextBytes, text.utf8.allSatisfy({ isNameByte($0) || $0 == 0x2F }),
            text == "/" || segments.allSatisfy({ !$0.isEmpty && $0 != "." && $0 != ".." })
        else { throw ValueProblem(found: "is not a usable path", allowed: allowed) }
        guard !isTaken(text) else {
            throw ValueProblem(
                found: "is another page's path", allowed: "any but /, /cluster/metrics, /http_sd, /runbooks, and those below /api/ and /-/")
        }
        return text
    }

    private static func isTaken(_ path: String) -> Bool {
        ["/", "/cluster/metrics", "/http_sd", "/runbooks", "/api", "/-"].contains(path) || path.hasPrefix("/api/") || path.hasPrefix("/-/")
    }

    private static func isNameByte(_ byte: UInt8) -> Bool {
        switch byte {
        case 0x30...0x39, 0x41...0x5A, 0x61...0x7A, 0x2D, 0x2E, 0x5F: return true
        default: return false
        }
    }
}
