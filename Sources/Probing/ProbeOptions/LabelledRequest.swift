import Addresses
import DocumentFiles

/// What a target's labels say about its HTTP request. Where a property is nil, the target's module decides.
///
/// Each `take` function returns what is wrong with a value, or nil. It never quotes the value, which may be a secret.
public struct LabelledRequest: Sendable {
    public private(set) var method: String?
    public internal(set) var body: Secret?
    /// Each header replaces those of its name in the module.
    public private(set) var headers: [HeaderOption] = []

    private static let maximumMethodBytes: Int = 32
    /// A method that narrowly misses one of these is a typo. Others, such as `PROPFIND` and `PURGE`, are allowed.
    private static let usualMethods: [String] = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"]
    /// The headers that say where a message ends, or what becomes of its connection. The client sets them itself.
    private static let framingHeaders: Set<String> = [
        "connection", "content-length", "keep-alive", "proxy-connection", "te", "trailer", "transfer-encoding", "upgrade",
    ]

    /// The texts to mask if the target echoes them.
    public var secrets: [Secret] { headers.filter { !PrivateKeys.isPublicHeader($0.name) }.map(\.value) + (body.map { [$0] } ?? []) }

    mutating func take(method text: String) -> String? {
        let name: String = text.uppercased()
        // HTTP allows further characters, but in a label they are typos.
        let isWord: Bool = text.utf8.allSatisfy { $0.isLetter || $0 == UInt8(ascii: "-") }
        guard isWord, (1...Self.maximumMethodBytes).contains(text.utf8.count), name != "CONNECT" else {
            return "allowed: a method such as POST or HEAD, but not CONNECT"
        }
        if !Self.usualMethods.contains(name) {
            let meant: String? = Self.usualMethods.first { $0.sorted() == name.sorted() || NearestName.edits(from: name, to: $0) == 1 }
            if let meant { return "did you mean \(meant)?" }
        }
        method = name
        return nil
    }

    mutating func take(headers text: String) -> String? {
        var found: [HeaderOption] = []
        for (number, line) in text.filledLines {
            let start: ArraySlice<UInt8> = Array(line.utf8).prefix { $0 != .colon }
            let name: String = start.text
            guard start.count < line.utf8.count, HeaderOption.isToken(name) else {
                return "its line \(number) is no header; allowed: one \"Name: value\" a line"
            }
            let value: String = OptionSection.trimmed(Array(line.utf8.dropFirst(start.count + 1)))
            if let flaw = Self.flaw(ofHeader: name.lowercased(), value: value, after: found) { return "its line \(number) \(flaw)" }
            found.append(HeaderOption(name: name, value: Secret(value)))
        }
        headers = found
        return found.isEmpty ? "it has no header; allowed: one \"Name: value\" a line" : nil
    }

    private static func flaw(ofHeader name: String, value: String, after earlier: [HeaderOption]) -> String? {
        if value.unicodeScalars.contains(where: { $0.properties.generalCategory == .control }) { return "has a control character" }
        if framingHeaders.contains(name) { return "sets \(name), which frames the message; remove the line" }
        if earlier.contains(where: { $0.name.lowercased() == name }) { return "repeats a header; allowed: each name once" }
        return name == "host" && !value.isHostWithOptionalPort ? "is no valid Host; allowed: host or host:port" : nil
    }
}

extension HeaderOption {
    /// Whether the text may be a method or the name of a header. Source: RFC 9110, §5.6.2.
    public static func isToken(_ text: String) -> Bool {
        !text.isEmpty && text.utf8.allSatisfy { $0.isLetter || $0.isDigit || "-_.!#$%&'*+^`|~".utf8.contains($0) }
    }
}

extension String {
    /// The lines that are not blank, without the space around them. The first line has the number 1.
    var filledLines: [(number: Int, text: String)] {
        let lines: [String] = utf8.split(separator: .lineFeed, omittingEmptySubsequences: false).map { OptionSection.trimmed(Array($0)) }
        return zip(1..., lines).filter { !$0.1.isEmpty }.map { (number: $0.0, text: $0.1) }
    }

    var isHostWithOptionalPort: Bool {
        guard case .success(let address) = Result(catching: { try Address(self) }), !address.isURL, !contains("#") else { return false }
        return address.isIPv6 || address.host.utf8.allSatisfy { $0.isLetter || $0.isDigit || "-._".utf8.contains($0) }
    }
}
