import FoundationEssentials

/// Reads the API's documents.
package enum DocumentReader {
    /// Decodes the body of a response with status 200. Returns nil for anything else.
    package static func document<Document: Decodable>(_ type: Document.Type, _ outcome: HTTPOutcome) -> Document? {
        guard case .responded(200, let body) = outcome else { return nil }
        do {
            return try JSONDecoder().decode(type, from: Data(body))
        } catch {
            // Another program or another version has the port. Treat that like no response.
            return nil
        }
    }
}
