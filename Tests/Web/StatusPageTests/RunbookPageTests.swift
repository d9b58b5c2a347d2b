import Foundation
import Testing

@testable import StatusPage

struct RunbookPageTests {
    @Test func everyHeadingIsAnAddress() {
        for alert in ["QuorumNodeDown", "QuorumNoLeader", "QuorumWatchdog"] {
            #expect(RunbookPage.html.contains("<h2 id=\"\(alert.lowercased())\"><a id=\"\(alert)\"></a>\(alert)</h2>"), "\(alert)")
        }
        #expect(!RunbookPage.html.contains("**"))
        #expect(!RunbookPage.html.contains("`"))
    }

    @Test func aListGoesOnUntilAnEmptyLineOrAnotherList() {
        let page = RunbookPage.page("Steps:\n\n1. One `a\"b`:\n   more\n2. **Two**\n10. Ten\n- x\n- y\n\n3 apples\n### Then\n-z\n")
        #expect(
            page.contains(
                """
                <p>Steps:
                </p>
                <ol><li>One <code>a&quot;b</code>:
                more
                </li>
                <li><strong>Two</strong>
                </li>
                <li>Ten
                </li></ol>
                <ul><li>x
                </li>
                <li>y
                </li></ul>
                <p>3 apples
                </p>
                <h3 id="then"><a id="Then"></a>Then</h3>
                <p>-z
                </p>
                </body>
                """), "\(page.suffix(600))")
    }

    /// Browsers number the items of each list by themselves.
    @Test func eachStepOfARunbookHasTheNumberThatItHasInTheDocument() {
        let page = RunbookPage.html
        let section = page.components(separatedBy: "<h2 id=\"quorumnoleader\">").last?.components(separatedBy: "<h2 ").first ?? ""
        let steps = section.components(separatedBy: "<ol>").dropFirst().map { $0.components(separatedBy: "<li>").count - 1 }
        #expect(steps == [3, 4], "one list to restart the nodes, and one to recover")
        for tag in ["p", "ol", "ul", "li", "pre", "code", "strong", "h2", "a"] {
            let (begun, ended) = (page.components(separatedBy: "<\(tag)").count, page.components(separatedBy: "</\(tag)>").count)
            #expect(begun >= ended && ended > 1, "\(tag)")
        }
    }

    /// A proxy may serve the node below a path of its own, such as `/node-a/runbooks`.
    @Test func theLinkToTheStatusPageStaysBelowTheSamePath() throws {
        let link = try #require(RunbookPage.html.firstMatch(of: /<a href="([^"]*)">Status of this node/)?.output.1)
        let page = try #require(URL(string: "https://proxy.example/node-a/runbooks"))
        #expect(URL(string: String(link), relativeTo: page)?.absoluteString == "https://proxy.example/node-a/")
    }

    @Test func markdownBecomesHTML() {
        let page = RunbookPage.page(
            "# A & B\n\nOne **bold**\nline, `a < b`.\n\n- x\n    more\n- y\n\n1. z\n\n    code <1>\n    code 2\nend\n")
        let body = page.split(separator: "</p>\n\n", maxSplits: 1).last ?? page[...]
        #expect(
            page.contains(
                """
                <h1 id="a-&amp;-b"><a id="A-&amp;-B"></a>A &amp; B</h1>
                <p>One <strong>bold</strong>
                line, <code>a &lt; b</code>.
                </p>
                <ul><li>x
                more
                </li>
                <li>y
                </li></ul>
                <ol><li>z
                </li></ol>
                <pre>code &lt;1&gt;
                code 2
                end
                </pre>
                """), "\(body)")
    }
}
