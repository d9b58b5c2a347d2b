/// Content negotiation chooses the response's format from the request's headers. It never fails, so no header gets a client refused.
extension TextFormat {
    /// Chooses the format for a request with this `Accept` header.
    ///
    /// Each format gets the weight of the most specific media range that matches it (RFC 9110, §12.5.1). From most to least specific, these
    /// are the type with its version, the type alone, `type/*` and `*/*`. The greater weight wins, and then the more specific range. If
    /// there is still a tie, or nothing matches, the result is text 0.0.4.
    ///
    /// A range with another version does not match, so a client that asks only for OpenMetrics 0.0.1 gets text 0.0.4. Parameters other than
    /// `version` and `q`, such as `escaping` and `charset`, are ignored, because no metric or label name here needs escaping.
    ///
    /// - Parameter accept: the header's value, with repeated headers joined by commas; `nil` when there is none.
    public init(accept: String?) {
        let ranges = HeaderElement.parse(accept ?? "*/*")
        let text = Preference(for: .text, in: ranges)
        let openMetrics = Preference(for: .openMetrics, in: ranges)
        self = openMetrics.weight > 0 && text < openMetrics ? .openMetrics : .text
    }

    private var mediaType: (type: String, full: String, version: String) {
        switch self {
        case .text: ("text/*", "text/plain", "0.0.4")
        case .openMetrics: ("application/*", "application/openmetrics-text", "1.0.0")
        }
    }

    /// How much a client wants a format: weight first, then how precisely it was named.
    private struct Preference: Comparable {
        var weight = 0
        var specificity = 0

        init(for format: TextFormat, in ranges: [HeaderElement]) {
            for range in ranges {
                let specificity = Self.specificity(of: range, for: format)
                guard specificity > 0, (specificity, range.weight) > (self.specificity, weight) else { continue }
                self.specificity = specificity
                weight = range.weight
            }
        }

        static func < (one: Preference, other: Preference) -> Bool {
            (one.weight, one.specificity) < (other.weight, other.specificity)
        }

        /// How closely a media range of the `Accept` header matches the format: from 0 (no match) to 4 (same type and version).
        private static func specificity(of range: HeaderElement, for format: TextFormat) -> Int {
            let ours = format.mediaType
            let version = range.parameters.first { $0.name == "version" }?.value
            if range.token == ours.full { return version == nil ? 3 : version == ours.version ? 4 : 0 }
            if range.token == ours.type { return 2 }
            return range.token == "*/*" ? 1 : 0
        }
    }
}

/// How the bytes of a body are coded.
public enum ContentCoding: String, Sendable, Equatable, CaseIterable {
    /// No compression. The response has no `Content-Encoding` header.
    case identity
    /// One gzip member.
    case gzip

    /// The coding for a request with this `Accept-Encoding` header.
    ///
    /// The result is gzip if the client lists gzip or `*` with a weight above 0 and not below that of identity. Otherwise it is identity,
    /// even if the client rules out everything or sends no header (Prometheus always sends one). Unknown codings are ignored.
    /// - Parameter acceptEncoding: the header, several joined by commas; `nil` when there is none.
    public init(acceptEncoding: String?) {
        let elements = HeaderElement.parse(acceptEncoding ?? "")
        let any = Self.weight(of: ["*"], in: elements)
        let gzip = Self.weight(of: ["gzip", "x-gzip"], in: elements) ?? any ?? 0
        let identity = Self.weight(of: ["identity"], in: elements) ?? any ?? 0
        self = gzip > 0 && gzip >= identity ? .gzip : .identity
    }

    private static func weight(of names: [String], in elements: [HeaderElement]) -> Int? {
        elements.filter { names.contains($0.token) }.map(\.weight).max()
    }
}
