import Diagnostics
import StatusDocuments

/// What a handler on the admin socket throws to respond with an error. `AdminRoutes.catchingErrors` turns it into the response.
struct HTTPError: Error, Equatable {
    let status: Int
    let document: ErrorDocument

    /// - Parameter message: the text for the operator. Credentials in it are masked.
    init(_ status: Int, _ error: String, _ message: String) {
        self.status = status
        document = ErrorDocument(error: error, message: Redaction.text(message))
    }

    static func badRequest(_ message: String) -> HTTPError { HTTPError(400, "bad_request", message) }

    static let notCaughtUp: HTTPError = HTTPError(
        503, "no_round", "this node has not caught up with the cluster yet; try again in a moment")
}
