import CProbeTLS
import Certificates
import Foundation
import ProbeOptions
import Testing

@testable import ProbeRuntime

/// What later probes take over from earlier ones.
struct ProbeReuseTests {
    @Test(arguments: [true, false]) func `verified chains stay cached until the CAs change`(isSystemBundle: Bool) throws {
        let file: URL = FileManager.default.temporaryDirectory.appending(path: "quorum-bundle-\(UUID())")
        defer { try? FileManager.default.removeItem(at: file) }
        let clients: TLSClients = TLSClients(systemFile: file.path)
        let bundles: [String] = try ["a", "b"].map { try CertificateAuthority(cluster: $0, days: 1, now: 1_800_000_000).issued.certificate }
        let caches: [ChainCache] = try [bundles[0], bundles[0], bundles[1]].map { bundle in
            var options: TLSOptions = TLSOptions()
            if isSystemBundle { try Data(bundle.utf8).write(to: file) } else { options.ca = bundle }
            return try clients.make(for: options, again: true).get().chains
        }
        #expect(caches[0] === caches[1] && caches[1] !== caches[2])
    }

    @Test func `no chain stays cached beyond its expiry`() {
        let (cache, subject): (ChainCache, ChainCache.Subject) = (ChainCache(), ChainCache.Subject(host: "a", acceptsCommonName: false))
        let fields: CertificateFields = unsafe CertificateFields { _, _ in }
        let terms = [90_000, 50_000].map { quorum_term(expiry: $0, warning_time: 0, warned_expiry: $0) }
        _ = cache.add(
            CertificateChain(fields, earliestExpiry: 90_000, leafTerm: terms[0], verifiedTerm: terms[1]), .zero, for: subject, at: 0)
        #expect(cache.accepted(.zero, for: subject, at: 49_999) != nil && cache.accepted(.zero, for: subject, at: 50_000) == nil)
    }

    @Test(arguments: [false, true]) func `after any past, the only way that works is found and kept`(needsCompression: Bool) {
        for past in 0..<1_024 {
            var choice: CompressionChoice = CompressionChoice()
            func probe(succeeds: Bool) -> Bool {
                if succeeds { choice.succeeded() } else { choice.failed() }
                return succeeds
            }
            for bit in 0..<10 { _ = probe(succeeds: (past >> bit) & 1 == 1) }
            let results: [Bool] = (0..<10).map { _ in probe(succeeds: choice.isAllowed == needsCompression) }
            #expect(!results.dropFirst(2).contains(false), "past \(past)")
        }
    }

    @Test func `a broken compressor does not confirm a lone failure`() {
        var choice: CompressionChoice = CompressionChoice()
        choice.failed()
        choice.succeeded()
        choice.failed()
        #expect(!choice.isAllowed)
    }
}
