import Diagnostics

extension Target {
    /// A UUID has 36 characters. A shorter key than this would lose too much of its strength.
    private static let shortestKeyWithEnd: Int = 32
    private static let keyEndLength: Int = 4

    /// The masked name with the last four characters of each long key, so that people can tell tenants apart. The address
    /// `https://a/tenants/550e8400-e29b-41d4-a716-446655449f3c/health` gives `https://a/tenants/xxxxx9f3c/health`.
    ///
    /// This rule is only for titles. No replica uses it and nothing stores its result, so it may change, unlike the masks of `Redaction`.
    public func addingKeyEnds(to maskedName: String) -> String {
        guard MaskedName.hasMask(maskedName) else { return maskedName }
        var parts: [String] = Self.partsAroundMasks(maskedName)
        // The masks of a generated name are those of the address, in the same order. The name's fragment can have further ones.
        guard parts.count >= Self.partsAroundMasks(publishedAddress).count else { return maskedName }
        var lastPart: Int = 0
        for key in Redaction.keys(in: address, rule: .address) where key.utf8.count >= Self.shortestKeyWithEnd {
            guard let range = address.firstRange(of: key) else { continue }
            let part: Int = Self.partsAroundMasks(Redaction.address(String(address[..<range.upperBound]))).count - 1
            guard part > lastPart, part < parts.count else { continue }
            parts[part] = String(key.suffix(Self.keyEndLength)) + parts[part]
            lastPart = part
        }
        return parts.joined(separator: Redaction.mask)
    }

    private static func partsAroundMasks(_ text: String) -> [String] {
        let parts: [Substring] = text.split(separator: Redaction.mask, omittingEmptySubsequences: false)
        return parts.map { String($0) }
    }
}
