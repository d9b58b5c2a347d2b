import Foundation

/// Encodes host names such as `bücher.test` for DNS.
public enum InternationalHost {
    /// Returns the host's ASCII (Punycode) form, after lower-casing and Unicode composition. An ASCII host is returned unchanged.
    ///
    /// - Returns: nil if an encoded label exceeds 63 bytes. Also nil if the name needs any other IDNA mapping, because a guessed mapping
    ///   could name another host.
    static func encoded(_ host: Substring) -> String? {
        guard host.utf8.contains(where: { $0 >= 0x80 }) else { return String(host) }
        var labels: [String] = []
        let scalars = Array(host.lowercased().precomposedStringWithCanonicalMapping.unicodeScalars)
        for label in scalars.split(omittingEmptySubsequences: false, whereSeparator: ".。．｡".unicodeScalars.contains) {
            guard label.count <= 63, label.allSatisfy(isAllowed) else { return nil }
            let points = label.map { Int($0.value) }
            labels.append(label.allSatisfy(\.isASCII) ? String(String.UnicodeScalarView(label)) : "xn--" + punycode(points))
        }
        return labels.allSatisfy { $0.utf8.count <= 63 } ? labels.joined(separator: ".") : nil
    }

    /// Converts the host in a URL or in `host:port` to Punycode, and leaves the rest of the text unchanged.
    public static func encoded(inAddress text: String) -> String {
        guard text.utf8.contains(where: { $0 >= 0x80 }) else { return text }
        let scheme = text.prefix { $0.isASCII && $0.isLetter }
        let host = text.dropFirst(text[scheme.endIndex...].hasPrefix("://") ? scheme.count + 3 : 0).prefix { !":/?#".contains($0) }
        guard let ascii = encoded(host) else { return text }
        return "\(text[..<host.startIndex])\(ascii)\(text[host.endIndex...])"
    }

    private static func isAllowed(_ scalar: Unicode.Scalar) -> Bool {
        if scalar.isASCII || scalar == "ß" || scalar == "ς" { return true }
        return scalar.properties.isXIDContinue && !scalar.properties.changesWhenNFKCCaseFolded
    }

    /// Encodes the code points of one DNS label as Punycode. Source: RFC 3492, §6.3, with the parameters of §5.
    private static func punycode(_ points: [Int]) -> String {
        let digits = Array("abcdefghijklmnopqrstuvwxyz0123456789".utf8)
        var output = points.filter { $0 < 128 }.map { UInt8($0) }
        let basic = output.count
        if basic > 0 { output.append(UInt8(ascii: "-")) }
        var next = 128
        var delta = 0
        var bias = 72
        var handled = basic
        while let least = points.filter({ $0 >= next }).min() {
            delta += (least - next) * (handled + 1)
            for point in points {
                if point < least { delta += 1 }
                guard point == least else { continue }
                var rest = delta
                for position in 1... {
                    let threshold = min(max(36 * position - bias, 1), 26)
                    if rest < threshold { break }
                    output.append(digits[threshold + (rest - threshold) % (36 - threshold)])
                    rest = (rest - threshold) / (36 - threshold)
                }
                output.append(digits[rest])
                bias = adaptedBias(delta / (handled == basic ? 700 : 2), points: handled + 1)
                delta = 0
                handled += 1
            }
            delta += 1
            next = least + 1
        }
        return String(decoding: output, as: UTF8.self)
    }

    private static func adaptedBias(_ damped: Int, points: Int) -> Int {
        var delta = damped + damped / points
        var bias = 0
        while delta > 455 {
            delta /= 35
            bias += 36
        }
        return bias + 36 * delta / (delta + 38)
    }
}
