import DocumentFiles

/// The page at `/runbooks`, to which every alert links: `docs/runbooks.md` as HTML.
///
///     RunbookPage.html  // … <h2 id="quorumnodedown">…
package enum RunbookPage {
    package static let html = page(EmbeddedFile("runbooks.md").text)

    /// Renders an HTML document from the subset of Markdown that the runbooks use: headings, paragraphs, lists of one level, code, and bold
    /// text.
    static func page(_ markdown: String) -> String {
        var page = Writer()
        for line in markdown.split(separator: "\n", omittingEmptySubsequences: false) { page.add(line) }
        page.enter(nil)
        return opening + page.body + closing
    }

    private struct Writer {
        var body = ""
        private var block: String?

        /// Ends the open block and begins another; nil for none.
        mutating func enter(_ next: String?) {
            guard block != next else { return }
            if let block { body += block == "p" || block == "pre" ? "</\(block)>\n" : "</li></\(block)>\n" }
            if let next { body += "<\(next)>" }
            block = next
        }

        mutating func add(_ line: Substring) {
            if line.isEmpty { return enter(nil) }
            if line.hasPrefix("#") { return heading(line) }
            if let item = RunbookPage.item(line) { return add(item.text, to: item.list) }
            if line.hasPrefix("    "), block == nil || block == "pre" {
                enter("pre")
                body += RunbookPage.escaped(line.dropFirst(4)) + "\n"
                return
            }
            if block == nil { enter("p") }
            body += RunbookPage.inline(line.drop { $0 == " " }) + "\n"
        }

        private mutating func heading(_ line: Substring) {
            enter(nil)
            let level = line.prefix { $0 == "#" }.count
            let text = line.dropFirst(level + 1)
            // Give the heading two anchors. Alerts link to the usual lower-case name, but the dashboard can only link to the unchanged
            // name.
            let name = RunbookPage.escaped(String(text).replacing(" ", with: "-")[...])
            body += "<h\(level) id=\"\(name.lowercased())\"><a id=\"\(name)\"></a>\(RunbookPage.inline(text))</h\(level)>\n"
        }

        private mutating func add(_ item: Substring, to list: String) {
            body += block == list ? "</li>\n" : ""
            enter(list)
            body += "<li>" + RunbookPage.inline(item) + "\n"
        }
    }

    private static func item(_ line: Substring) -> (list: String, text: Substring)? {
        if line.hasPrefix("- ") { return ("ul", line.dropFirst(2)) }
        let number = line.prefix { $0.isNumber }
        return number.isEmpty || !line.dropFirst(number.count).hasPrefix(". ") ? nil : ("ol", line.dropFirst(number.count + 2))
    }

    /// Text between backticks is code, and text between double stars is bold.
    private static func inline(_ text: Substring) -> String {
        toggled(text, "`", "code") { toggled($0, "**", "strong", escaped) }
    }

    private static func toggled(_ text: Substring, _ sign: String, _ tag: String, _ outside: (Substring) -> String) -> String {
        text.split(separator: sign, omittingEmptySubsequences: false).enumerated().map { at, part in
            at % 2 == 0 ? outside(part) : "<\(tag)>\(escaped(part))</\(tag)>"
        }.joined()
    }

    private static func escaped(_ text: Substring) -> String {
        String(text).replacing("&", with: "&amp;").replacing("<", with: "&lt;").replacing(">", with: "&gt;").replacing("\"", with: "&quot;")
    }

    private static let opening = """
        <!DOCTYPE html>
        <html lang="en">
        <head>
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <meta name="color-scheme" content="light dark">
        <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
        <title>Runbooks – quorum-exporter</title>
        <style>
        body { font: 1rem/1.5 system-ui, sans-serif; max-width: 46rem; margin: 0 auto; padding: 1rem; }
        h2 { margin-top: 3rem; border-top: 1px solid #8888; padding-top: 1rem; }
        h2 + h2 { margin-top: 0; border-top: 0; padding-top: 0; }
        h2:target, h2:has(:target) { background: #fc03; }
        code, pre { font-family: ui-monospace, monospace; font-size: 0.9em; }
        pre { overflow-x: auto; padding: 0.5rem; background: #8882; }
        </style>
        </head>
        <body>
        <p><a href="./">Status of this node</a></p>

        """

    private static let closing = "</body>\n</html>\n"
}
