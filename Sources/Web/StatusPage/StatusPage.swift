import DocumentFiles

/// The page at `/`: one document with its style and scripts inside, which needs nothing from elsewhere.
///
///     let page = StatusPage(nonce: "5b0c…")
///     page.html            // the document
///     page.securityPolicy  // goes with it as `Content-Security-Policy`
///
/// `Resources/page.html` links to its style sheet and scripts, so it also works from a directory. The served page inlines them, because a
/// node that is short of connections may respond to one request and refuse the next.
public struct StatusPage: Sendable {
    /// The document in UTF-8.
    public let html: [UInt8]
    /// Allows the scripts and the style that carry the nonce, requests to the node itself, and nothing else.
    public let securityPolicy: String

    /// Renders the page and its `Content-Security-Policy` for one response.
    ///
    /// - Parameters:
    ///   - nonce: random letters and digits, different for each response.
    ///   - telemetryPath: where the links to the metrics lead. It begins with `/` and has nothing that HTML must escape.
    ///   - configuredHeaders: the headers from `--web.config.file`. They decide who may frame the page, and by default nobody may.
    public init(nonce: String, telemetryPath: String = "/metrics", configuredHeaders: [(name: String, value: String)] = []) {
        var page = StatusPage.template.joined(separator: nonce)
        if telemetryPath != "/metrics" { page.replace(#"href="metrics""#, with: #"href=".\#(telemetryPath)""#) }
        html = Array(page.utf8)
        securityPolicy = """
            default-src 'none'; script-src 'nonce-\(nonce)'; style-src 'nonce-\(nonce)'; connect-src 'self'; img-src data:; \
            base-uri 'none'; form-action 'none'; \(StatusPage.framing(configuredHeaders))
            """
    }

    /// Derives the `frame-ancestors` directive from the user's `Content-Security-Policy` or `X-Frame-Options`. The second header must be
    /// translated, because browsers ignore it if `frame-ancestors` is present. The user's other directives are dropped, because they lack
    /// the nonce and would block the page's scripts.
    private static func framing(_ headers: [(name: String, value: String)]) -> String {
        func value(_ name: String) -> String { headers.first { $0.name.lowercased() == name }?.value ?? "" }
        for directive in value("content-security-policy").split(whereSeparator: ";,".contains) {
            let words: [Substring] = directive.split(whereSeparator: \.isWhitespace)
            if words.first?.lowercased() == "frame-ancestors" { return words.joined(separator: " ") }
        }
        return value("x-frame-options").lowercased() == "sameorigin" ? "frame-ancestors 'self'" : "frame-ancestors 'none'"
    }

    /// The document, cut where the nonce goes.
    private static let template: [String] = {
        var page = EmbeddedFile("page.html").text
        page = page.replacing(#"<link rel="stylesheet" href="page.css">"#, with: inline("style", "page.css"))
        for name in scripts { page = page.replacing(#"<script src="\#(name)"></script>"#, with: inline("script", name)) }
        return page.split(separator: mark, omittingEmptySubsequences: false).map(String.init)
    }()

    private static let scripts: [String] = [
        "tools.js", "history.js", "members.js", "details.js", "feed.js", "arrows.js", "targets.js", "filters.js", "grid.js", "uptime.js",
        "list.js", "plot.js", "chart.js", "target.js", "report.js", "planned.js", "findings.js", "silences.js", "strips.js", "timeline.js",
        "page.js",
    ]

    /// The placeholder for the nonce; no text of the page contains it.
    private static let mark = "\u{0}"

    private static func inline(_ tag: String, _ name: String) -> String {
        "<\(tag) nonce=\"\(mark)\">\n\(EmbeddedFile(name).text)</\(tag)>"
    }
}
