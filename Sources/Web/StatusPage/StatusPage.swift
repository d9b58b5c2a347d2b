/// The page at `/`: one document with its style and scripts inside, which needs nothing from elsewhere.
///
///     let page = StatusPage(nonce: "5b0c…")
///     page.html            // the document
///     page.securityPolicy  // goes with it as `Content-Security-Policy`
///
/// `Resources/page.html` names its style sheet and scripts as any page does, so it also works from a folder. They are put into the document
/// because a node that is short of connections may answer one request and refuse the next.
public struct StatusPage: Sendable {
    /// The document in UTF-8.
    public let html: [UInt8]
    /// Allows the scripts and the style that carry the nonce, requests to the node itself, and nothing else.
    public let securityPolicy: String

    /// - Parameters:
    ///   - nonce: random letters and digits, different for each answer.
    ///   - telemetryPath: where the links to the metrics lead. It begins with `/` and has nothing that HTML must escape.
    public init(nonce: String, telemetryPath: String = "/metrics") {
        var page = StatusPage.template.joined(separator: nonce)
        if telemetryPath != "/metrics" { page.replace(#"href="metrics""#, with: #"href=".\#(telemetryPath)""#) }
        html = Array(page.utf8)
        securityPolicy = """
            default-src 'none'; script-src 'nonce-\(nonce)'; style-src 'nonce-\(nonce)'; connect-src 'self'; img-src data:; \
            base-uri 'none'; form-action 'none'; frame-ancestors 'none'
            """
    }

    /// The document, cut where the nonce goes.
    private static let template: [String] = {
        var page = text(PackageResources.page_html)
        page = page.replacing(#"<link rel="stylesheet" href="page.css">"#, with: inline("style", PackageResources.page_css))
        for (name, bytes) in scripts { page = page.replacing(#"<script src="\#(name)"></script>"#, with: inline("script", bytes)) }
        return page.split(separator: mark, omittingEmptySubsequences: false).map(String.init)
    }()

    private static let scripts = [
        ("tools.js", PackageResources.tools_js), ("history.js", PackageResources.history_js), ("members.js", PackageResources.members_js),
        ("details.js", PackageResources.details_js), ("feed.js", PackageResources.feed_js), ("arrows.js", PackageResources.arrows_js),
        ("targets.js", PackageResources.targets_js), ("filters.js", PackageResources.filters_js), ("grid.js", PackageResources.grid_js),
        ("uptime.js", PackageResources.uptime_js), ("list.js", PackageResources.list_js), ("target.js", PackageResources.target_js),
        ("report.js", PackageResources.report_js), ("planned.js", PackageResources.planned_js),
        ("findings.js", PackageResources.findings_js), ("silences.js", PackageResources.silences_js),
        ("page.js", PackageResources.page_js),
    ]

    /// Stands for the nonce; no text of the page contains it.
    private static let mark = "\u{0}"

    private static func inline(_ tag: String, _ bytes: [UInt8]) -> String {
        "<\(tag) nonce=\"\(mark)\">\n\(text(bytes))</\(tag)>"
    }

    private static func text(_ bytes: [UInt8]) -> String { String(decoding: bytes, as: UTF8.self) }
}
