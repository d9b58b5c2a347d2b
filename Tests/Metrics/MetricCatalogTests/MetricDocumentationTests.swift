import Foundation
import MetricCatalog
import TestSupport
import Testing

@Suite struct MetricDocumentationTests {
    /// `make docs` writes the table again.
    @Test func theDocumentationHoldsTheCatalogueAsItIs() throws {
        let document = Repository.url("docs/metrics.md")
        let text = try String(contentsOf: document, encoding: .utf8)
        let parts = text.components(separatedBy: "<!-- metrics -->")
        let rest = try #require(parts.last?.components(separatedBy: "<!-- /metrics -->"))
        try #require(parts.count == 2 && rest.count == 2, "docs/metrics.md has no place for the table")
        let expected = "\n" + Catalog.markdownTables() + "\n"
        if ProcessInfo.processInfo.environment["QUORUM_WRITE_DOCS"] == "1" {
            let whole = parts[0] + "<!-- metrics -->" + expected + "<!-- /metrics -->" + rest[1]
            try whole.write(to: document, atomically: true, encoding: .utf8)
        } else {
            #expect(rest[0] == expected)
        }
    }
}
