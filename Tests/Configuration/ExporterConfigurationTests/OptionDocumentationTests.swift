import ExporterConfiguration
import Foundation
import TestSupport
import Testing

@Suite struct OptionDocumentationTests {
    /// `make docs` writes the table again.
    @Test func theDocumentationHoldsTheOptionTableAsItIs() throws {
        let document = Repository.url("docs/options.md")
        let text = try String(contentsOf: document, encoding: .utf8)
        let parts = text.components(separatedBy: "<!-- options -->")
        let rest = try #require(parts.last?.components(separatedBy: "<!-- /options -->"))
        try #require(parts.count == 2 && rest.count == 2, "docs/options.md has no place for the table")
        let expected = "\n" + OptionTable.markdownTable + "\n"
        if ProcessInfo.processInfo.environment["QUORUM_WRITE_DOCS"] == "1" {
            let whole = parts[0] + "<!-- options -->" + expected + "<!-- /options -->" + rest[1]
            try whole.write(to: document, atomically: true, encoding: .utf8)
        } else {
            #expect(rest[0] == expected)
        }
    }
}
