import SwiftASN1
public import X509

/// Reads a certificate's subject alternative names.
public enum AlternativeNames {
    /// It parses nothing else, because `Certificate` refuses some keys and signatures that TLS accepts.
    ///
    /// - Returns: none for a malformed certificate.
    public static func of(der: [UInt8]) -> [GeneralName] {
        let extensionsTag: ASN1Identifier = ASN1Identifier(tagWithNumber: 3, tagClass: .contextSpecific)
        guard let signed = children(of: try? DER.parse(der)).first else { return [] }
        let extensions: [ASN1Node] = children(of: children(of: children(of: signed).first { $0.identifier == extensionsTag }).first)
        return extensions.compactMap { try? Certificate.Extension(derEncoded: $0) }.flatMap {
            (try? SubjectAlternativeNames($0)) ?? .init()
        }
    }

    private static func children(of node: ASN1Node?) -> [ASN1Node] {
        if case .constructed(let nodes) = node?.content { Array(nodes) } else { [] }
    }
}
