/// The HTTP status codes that count as healthy.
public struct StatusCodes: Equatable, Sendable, CustomStringConvertible {
    public static let success: StatusCodes = StatusCodes([200...299], description: "2xx")
    public static let successOrRedirect: StatusCodes = StatusCodes([200...299, 301...303, 307...308], description: "2xx or a redirect")

    public let description: String
    private let ranges: [ClosedRange<Int>]

    public init(_ codes: [Int]) { self.init(codes.map { $0...$0 }) }

    /// Reads codes and ranges, such as `200-299, 401`.
    init?(_ text: String) {
        var ranges: [ClosedRange<Int>] = []
        for item in text.split(separator: ",", omittingEmptySubsequences: false) {
            let ends: [Int?] = item.split(separator: "-", omittingEmptySubsequences: false).map(Self.code)
            guard ends.count <= 2, let first = ends[0], let last = ends[ends.count - 1], first <= last else { return nil }
            ranges.append(first...last)
        }
        self.init(ranges)
    }

    private init(_ ranges: [ClosedRange<Int>], description: String? = nil) {
        self.ranges = ranges
        self.description =
            description ?? ranges.map { "\($0.lowerBound)" + ($0.count == 1 ? "" : "-\($0.upperBound)") }.joined(separator: ", ")
    }

    public func contains(_ status: Int) -> Bool { ranges.contains { $0.contains(status) } }

    /// Whether the healthy codes include a redirect that a client would follow.
    public var hasRedirect: Bool { ranges.contains { $0.overlaps(301...303) || $0.overlaps(307...308) } }

    private static func code(_ text: Substring) -> Int? {
        let words: [Substring] = text.split(whereSeparator: \.isWhitespace)
        guard words.count == 1, words[0].count == 3, let code = Int(words[0]), code >= 100 else { return nil }
        return code
    }
}
