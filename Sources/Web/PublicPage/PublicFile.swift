import DocumentFiles

/// A file of the public page that never changes.
public struct PublicFile: Sendable {
    public let path: String
    public let contentType: String
    public let bytes: [UInt8]

    public static let all: [PublicFile] = [
        PublicFile(path: "/", contentType: "text/html; charset=utf-8", bytes: EmbeddedFile("public.html").bytes),
        PublicFile(path: "/public.css", contentType: "text/css; charset=utf-8", bytes: EmbeddedFile("public.css").bytes),
        PublicFile(path: "/public.js", contentType: "text/javascript; charset=utf-8", bytes: EmbeddedFile("public.js").bytes),
    ]

    /// The page's `Content-Security-Policy`. Its hash allows the inline script of `public.html`.
    public static let securityPolicy: String =
        "default-src 'none'; script-src 'self' 'sha256-8/51J+T3DthqIAhmBhAZitfrjfXoZKASp6oXMOWHrGg='; style-src 'self'; "
        + "connect-src 'self'; img-src 'self' data:; base-uri 'none'; form-action 'none'"
    public static let logoPolicy: String = "default-src 'none'; style-src 'unsafe-inline'; img-src data:; sandbox"
}
