import Diagnostics
import MetricsServer
import StatusDocuments
import ViewDocuments

/// What a route's handler throws to respond with an error. `Route.catchingErrors` turns it into the response.
struct HTTPError: Error, Equatable {
    let status: Int
    let document: ErrorDocument

    /// - Parameter message: the text for the operator. Credentials in it are masked.
    init(_ status: Int, _ error: String, _ message: String) {
        self.status = status
        document = ErrorDocument(error: error, message: Redaction.text(message))
    }

    /// An error whose message is not masked. It is for a message that has only the request's own text and published names.
    init(_ status: Int, _ error: String, verbatim message: String) {
        self.status = status
        document = ErrorDocument(error: error, message: message)
    }

    static func badRequest(verbatim message: String) -> HTTPError { HTTPError(400, "bad_request", verbatim: message) }

    static func badRequest(_ message: String) -> HTTPError { HTTPError(400, "bad_request", message) }

    static let notCaughtUp: HTTPError = HTTPError(
        503, "no_round", "this node has not caught up with the cluster yet; try again in a moment")
}

extension Route {
    /// The same route, but an `HTTPError` or an invalid question about targets becomes the response.
    var catchingErrors: Route {
        Route(method, path, label: label, admission: admission, workload: workload) { [handler] request in
            let refusal: HTTPError
            do {
                return try await handler(request)
            } catch let error as HTTPError {
                refusal = error
            } catch let error as TargetsQuestion.RequestError {
                refusal = .badRequest(verbatim: error.text)
            }
            return try .json(encoding: refusal.document, status: refusal.status)
        }
    }
}
