/// Writes the subject or issuer of a certificate as blackbox_exporter's labels have it: RFC 2253, with attributes in a fixed order.
enum DistinguishedName {
    private static let known: [(oid: String, name: String, repeats: Bool)] = [
        ("2.5.4.5", "SERIALNUMBER", false), ("2.5.4.3", "CN", false), ("2.5.4.11", "OU", true), ("2.5.4.10", "O", true),
        ("2.5.4.17", "POSTALCODE", true), ("2.5.4.9", "STREET", true), ("2.5.4.7", "L", true), ("2.5.4.8", "ST", true),
        ("2.5.4.6", "C", true),
    ]
    private static let printable = Set("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789 '()+,-./:=?".utf8)

    /// Formats a name, such as `CN=shop.test,O=Shop`.
    ///
    /// - Parameter attributes: in the certificate's order, with values in UTF-8.
    static func text(_ attributes: [(oid: String, bytes: [UInt8])]) -> String {
        let named = known.map { kind in
            attributes.filter { $0.oid == kind.oid }.suffix(kind.repeats ? .max : 1).map { "\(kind.name)=\(escaped($0.bytes))" }
        }
        let others = attributes.reversed().filter { attribute in !known.contains { $0.oid == attribute.oid } }
        let parts = named.filter { !$0.isEmpty }.map { $0.joined(separator: "+") }
        return (parts + others.map { "\($0.oid)=#\(hexadecimal(encoded($0.bytes)))" }).joined(separator: ",")
    }

    private static func escaped(_ value: [UInt8]) -> String {
        var bytes: [UInt8] = []
        for (index, byte) in value.enumerated() {
            let atEdge = index == 0 ? " #" : index == value.count - 1 ? " " : ""
            if ",+\"\\<>;".utf8.contains(byte) || atEdge.utf8.contains(byte) { bytes.append(UInt8(ascii: "\\")) }
            bytes.append(byte)
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// Encodes a value in DER, as a PrintableString or else a UTF8String.
    private static func encoded(_ value: [UInt8]) -> [UInt8] {
        let digits = [16, 8, 0].map { (shift: Int) in UInt8(truncatingIfNeeded: value.count >> shift) }.drop { $0 == 0 }
        let length: [UInt8] = value.count < 128 ? [UInt8(value.count)] : [0x80 | UInt8(digits.count)] + digits
        let tag: UInt8 = value.allSatisfy(printable.contains) ? 0x13 : 0x0C
        return [tag] + length + value
    }
}
