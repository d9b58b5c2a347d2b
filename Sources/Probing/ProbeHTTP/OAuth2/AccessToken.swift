import Addresses
import DocumentFiles
import ProbeOptions

/// What a token server has issued. Source: RFC 6749, §5.1.
struct AccessToken: Equatable, Sendable {
    let value: Secret
    private let type: String
    /// The token is renewed at half of its lifetime, so that the token server may be down for the other half.
    let renewAt: ContinuousClock.Instant
    private let usableUntil: ContinuousClock.Instant

    /// How long before its expiry a token goes out of use, so that it does not expire on its way to the target.
    private static let marginSeconds: Double = 10
    /// The assumed lifetime if the server states none. It is finite, because some targets respond to an expired token with a login page.
    private static let defaultSeconds: Double = 300
    private static let maximumSeconds: Double = 365 * 86_400
    /// The error codes that may be shown. Any other text from the server may repeat the credentials. Source: RFC 6749, §5.2.
    private static let knownErrors: Set<String> = [
        "invalid_request", "invalid_client", "invalid_grant", "unauthorized_client", "unsupported_grant_type", "invalid_scope",
    ]

    /// Parses the token server's response. Throws if the response has no usable token.
    ///
    /// - Parameter body: JSON, or a form.
    init(status: Int, body: [UInt8], requestedAt: ContinuousClock.Instant) throws(HTTPFailure) {
        let fields: [String: String] = Self.fields(of: body)
        let error: String = fields["error"].flatMap { Self.knownErrors.contains($0) ? " (\($0))" : nil } ?? ""
        guard (200..<300).contains(status) else { throw .malformed("status \(status)\(error)") }
        guard let token = fields["access_token"] else { throw .malformed("the response has no access_token\(error)") }
        let named: String = fields["token_type"] ?? "Bearer"
        guard HeaderFields.isValue(token), HeaderOption.isToken(named) else { throw .malformed("the token cannot be sent in a header") }
        value = Secret(token)
        type = named.lowercased() == "bearer" ? "Bearer" : named
        let given: Double = fields["expires_in"].flatMap { Double($0) } ?? 0
        let seconds: Double = given.isNaN || given == 0 ? Self.defaultSeconds : min(max(given, -1), Self.maximumSeconds)
        renewAt = requestedAt + .seconds(seconds / 2)
        usableUntil = requestedAt + .seconds(seconds - min(Self.marginSeconds, seconds / 2))
    }

    var authorization: String { "\(type) \(value.revealed)" }

    func isUsable(at now: ContinuousClock.Instant) -> Bool { now < usableUntil }

    /// The fields of a JSON or form body that have a non-empty text value.
    private static func fields(of body: [UInt8]) -> [String: String] {
        let bytes: ArraySlice<UInt8> = body.dropFirst(body.starts(with: "\u{FEFF}".utf8) ? 3 : 0).trimmed
        var fields: [String: String] = [:]
        if bytes.first != UInt8(ascii: "{") {
            for pair in bytes.split(separator: UInt8(ascii: "&")) {
                let name: ArraySlice<UInt8> = pair.prefix { $0 != UInt8(ascii: "=") }
                let value: [UInt8] = pair.dropFirst(name.count + 1).map { $0 == UInt8(ascii: "+") ? .space : $0 }
                fields[name.text] = value[...].percentDecoded[...].text
            }
        } else if case .success(let root) = Result(catching: { try JSONReader.read(Array(bytes.text.utf8)) }),
            case .map(let entries) = root.content
        {
            for entry in entries { if case .text(let text) = entry.value.content { fields[entry.key] = text } }
        }
        return fields.filter { !$0.value.isEmpty }
    }
}
