import Diagnostics
import RaftCore

/// The form in which a name or a label with a secret is published: the secret is masked, and a checksum is appended.
///
///     MaskedName("https://shop.example/?token=abc")?.text()   // https://shop.example/?token=xxxxx#3f2a
///
/// The checksum tells apart texts that differ only in the secret. Its usual 16 bits are too few to reveal the secret.
public struct MaskedName: Sendable {
    private let masked: String
    private let checksum: UInt64
    private let suffix: String

    /// The sizes of the checksum in bits. A longer one is used only if two targets would otherwise have the same name.
    public static let widths: [Int] = Array(stride(from: 16, through: 64, by: 4))

    /// Returns nil if the address has no secret.
    ///
    /// - Parameter suffix: what follows the checksum, such as `#icmp`.
    public init?(address: String, suffix: String = "") {
        masked = Redaction.text(address)
        guard masked != address else { return nil }
        var sum: WordChecksum = WordChecksum(purpose: 0x6d61_736b)
        sum.add(Array(address.utf8))
        checksum = sum.value
        self.suffix = suffix
    }

    /// Masks a whole name, which may end with a suffix such as `#icmp`. Returns nil if the name has no secret.
    public init?(_ name: String) {
        guard Redaction.text(name) != name else { return nil }
        let mark: String.Index = name.utf8.firstIndex(of: UInt8(ascii: "#")) ?? name.endIndex
        let address: String = String(name[..<mark])
        let suffix: String = String(name[mark...])
        if Redaction.text(address) + suffix == Redaction.text(name) {
            self.init(address: address, suffix: suffix)
        } else {
            self.init(address: name)
        }
    }

    public func text(bits: Int = 16) -> String { masked + "#" + String(checksum >> UInt64(64 - bits), radix: 16) + suffix }

    /// Whether `published` is this masked text, with a checksum of any size.
    public func matches(_ published: String) -> Bool {
        published.utf8.starts(with: masked.utf8) && Self.widths.contains { text(bits: $0) == published }
    }
}
