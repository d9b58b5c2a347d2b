public import Diagnostics
import RaftCore

/// The form in which a name or a label with a secret is published: the secret is masked, and a checksum is appended.
///
///     MaskedName("https://shop.example/?token=abc")?.text()   // https://shop.example/?token=xxxxx#3f2a
///
/// The checksum tells apart texts that differ only in the secret. Its usual 16 bits are too few to reveal the secret.
public struct MaskedName: Sendable {
    private let masked: String
    /// Nil if an earlier masking has left its checksum in `suffix`.
    private let checksum: UInt64?
    private let suffix: String

    /// The sizes of the checksum in bits. A longer one is used only if two targets would otherwise have the same name.
    public static let widths: [Int] = Array(stride(from: 16, through: 64, by: 4))
    /// A name's module, hostname, two words of `Target.variant`, team and severity.
    private static let maximumSuffixes: Int = 6

    /// Returns nil if the address has no secret.
    ///
    /// - Parameter suffix: what follows the checksum, such as `#icmp`.
    public init?(address: String, suffix: String = "", rule: Redaction.Rule = .address) {
        masked = rule.masking(address)
        guard masked != address else { return nil }
        var sum: WordChecksum = WordChecksum(purpose: 0x6d61_736b)
        sum.add(Array(address.utf8))
        // A name that `Redaction.Rule.former` has masked in part gets the same form as its address would get.
        let hasChecksum: Bool =
            rule != .former && address.contains(Redaction.mask) && Self.isChecksum(suffix.dropFirst().prefix { $0 != "#" })
        checksum = hasChecksum ? nil : sum.value
        self.suffix = suffix
    }

    /// Masks a whole name, which may end with a suffix such as `#icmp`. Returns nil if the name has no secret.
    ///
    /// - Parameter harmless: a further suffix, which is known to have no secret.
    public init?(_ name: String, followedBy harmless: String = "", rule: Redaction.Rule = .address) {
        let whole: String = rule.masking(name)
        guard whole != name else { return nil }
        // The suffix begins at the first `#`, or at the second one if the URL's fragment has a secret.
        let marks: [String.Index] = name.utf8.indices.filter { name.utf8[$0] == UInt8(ascii: "#") }
        let end: String.Index =
            marks.prefix(rule == .former ? 1 : 2).first { rule.masking(String(name[..<$0])) + String(name[$0...]) == whole }
            ?? name.endIndex
        self.init(address: String(name[..<end]), suffix: String(name[end...]) + harmless, rule: rule)
    }

    /// The masked names that a target may have, if a user calls it `written`. There are several if a word after a `#` looks like a key,
    /// because only the target knows whether that word is its module or its team, which stay unmasked.
    public static func candidates(for written: String) -> [MaskedName] {
        guard let usual = MaskedName(written) else { return [] }
        let marks: [String.Index] = written.utf8.indices.filter { written.utf8[$0] == UInt8(ascii: "#") }
        let others: [MaskedName] = marks.suffix(maximumSuffixes).compactMap {
            MaskedName(String(written[..<$0]), followedBy: String(written[$0...]))
        }
        return [usual] + others.filter { $0.text() != usual.text() }
    }

    public func text(bits: Int = 16) -> String { masked + end(bits: bits) }

    /// Whether `published` is this text as some rule masks it, with a checksum of any size.
    public func matches(_ published: String) -> Bool {
        // All rules agree up to the first mask.
        let start: Substring.UTF8View = masked[..<(masked.utf8.firstRange(of: Redaction.mask.utf8)?.lowerBound ?? masked.endIndex)].utf8
        guard published.utf8.starts(with: start) else { return false }
        return Self.widths.lazy.map(end).contains { end in
            published.hasSuffix(end) && Redaction.address(String(published.dropLast(end.count))) == Redaction.address(masked)
        }
    }

    /// Whether `published` is `written`, or a masked form of it. This is cheap for a `published` without a mask.
    public static func isForm(_ published: String, of written: String) -> Bool {
        published == written || (hasMask(published) && candidates(for: written).contains { $0.matches(published) })
    }

    /// What a name or a label has in common with its masked forms, and with the same text after its secret is replaced. Nil if it has
    /// neither a secret nor a mask.
    public static func outline(of text: String) -> String? {
        let parts: [Substring] = Redaction.address(text).split(separator: "#", omittingEmptySubsequences: false)
        let hasMask: [Bool] = parts.map { $0.contains(Redaction.mask) }
        guard hasMask.contains(true) else { return nil }
        return parts.indices.filter { $0 == 0 || !hasMask[$0 - 1] || !isChecksum(parts[$0]) }.map { parts[$0] }.joined(separator: "#")
    }

    private func end(bits: Int) -> String { (checksum.map { "#" + String($0 >> UInt64(64 - bits), radix: 16) } ?? "") + suffix }

    /// Like `contains(Redaction.mask)`, which is much slower because it compares characters.
    public static func hasMask(_ text: String) -> Bool {
        let letter: UInt8? = Redaction.mask.utf8.first
        let length: Int = Redaction.mask.utf8.count
        var run: Int = 0
        for byte in text.utf8 {
            run = byte == letter ? run + 1 : 0
            if run == length { return true }
        }
        return false
    }

    private static func isChecksum(_ text: Substring) -> Bool { (1...16).contains(text.count) && text.allSatisfy(\.isHexDigit) }
}
