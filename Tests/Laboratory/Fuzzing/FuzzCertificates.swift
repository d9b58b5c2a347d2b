import CCertificates
import CProbeTLS
import Foundation

/// The C that reads certificates stays within its memory and leaks none. It gets whole inputs, so nothing is split.
///
/// Variant 0 is a PEM text. Any other is certificates in DER, and says how many of the first ones are trusted. Nobody checks the signatures
/// of those, so changes to their constraints reach the search for a path.
func fuzz(_ input: FuzzInput) {
    guard input.variant > 0 else {
        if let trust = quorum_trust_parse(input.bytes, input.bytes.count) { quorum_trust_free(trust) }
        let text: String = String(decoding: input.bytes, as: UTF8.self)
        return readAsMember(chain: text, certificateAuthorities: text)
    }
    let all: [[UInt8]] = certificates(in: input.bytes)
    let (certificateAuthorities, served): (String, ArraySlice<[UInt8]>) = (pem(all.prefix(input.variant)), all.dropFirst(input.variant))
    if let leaf = served.first { quorum_certificate_names(leaf, leaf.count, { _, _, _, bytes, count in touch(bytes, count) }, nil) }
    readAsMember(chain: pem(served), certificateAuthorities: certificateAuthorities)
    readAsProbe(Array(served.joined()), certificateAuthorities: certificateAuthorities)
}

/// Each begins with two bytes of type and two of length.
private func certificates(in bytes: [UInt8]) -> [[UInt8]] {
    guard bytes.count >= 4 else { return [] }
    let count: Int = 4 + Int(bytes[2]) * 256 + Int(bytes[3])
    return [Array(bytes.prefix(count))] + certificates(in: Array(bytes.dropFirst(count)))
}

private func pem(_ certificates: ArraySlice<[UInt8]>) -> String {
    let texts: [String] = certificates.map { Data($0).base64EncodedString(options: [.lineLength64Characters, .endLineWithLineFeed]) }
    return texts.map { "-----BEGIN CERTIFICATE-----\n\($0)\n-----END CERTIFICATE-----\n" }.joined()
}

private func readAsMember(chain: String, certificateAuthorities: String) {
    checkError { quorum_certificate_read(chain, chain.utf8.count, { _, _, _, bytes, count in touch(bytes, count) }, nil, $0) }
    checkError { quorum_certificate_accepted(chain, certificateAuthorities, $0) }
}

private func checkError(of call: (UnsafeMutablePointer<CChar>) -> Int32) {
    var error: [CChar] = Array(repeating: 1, count: Int(QUORUM_CERTIFICATE_ERROR_BYTES))
    require(call(&error) >= 0 || error.firstIndex(of: 0) ?? 0 > 0, "a failure has no reason")
}

private func readAsProbe(_ der: [UInt8], certificateAuthorities: String) {
    guard let chain = quorum_chain_parse(der, der.count) else { return }
    defer { quorum_chain_free(chain) }
    require(quorum_chain_expiry(chain) <= quorum_chain_term(chain, 1).expiry, "a chain outlasts its leaf")
    quorum_chain_visit_leaf(chain, { _, _, _, bytes, count in touch(bytes, count) }, nil)
    _ = quorum_chain_names(chain, "db.lab.test", 0, 1)
    _ = quorum_chain_names(chain, "127.0.0.1", 1, 0)
    guard let trust = quorum_trust_parse(certificateAuthorities, certificateAuthorities.utf8.count) else { return }
    defer { quorum_trust_free(trust) }
    var term: quorum_term = quorum_term()
    _ = quorum_chain_verify(chain, trust, &term)
    _ = quorum_chain_search(chain, trust, term)
}

/// Copies what a visitor is shown, so that the sanitizer checks its bounds.
@_optimize(none) private func touch(_ bytes: UnsafePointer<UInt8>?, _ count: Int) {
    _ = Array(UnsafeBufferPointer(start: bytes, count: count))
}
