/// The words after a status code.
enum ReasonPhrase {
    private static let phrases: [Int: String] = [
        200: "OK", 204: "No Content", 304: "Not Modified", 400: "Bad Request", 401: "Unauthorized", 403: "Forbidden", 404: "Not Found",
        405: "Method Not Allowed", 409: "Conflict", 413: "Payload Too Large", 422: "Unprocessable Entity", 500: "Internal Server Error",
        503: "Service Unavailable", 504: "Gateway Timeout",
    ]

    /// Returns the status code's phrase. It is empty for an unlisted code, as RFC 9112, §4, allows.
    static func of(_ status: Int) -> String { phrases[status] ?? "" }
}
