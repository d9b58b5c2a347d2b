import FoundationEssentials

/// Reads the API's documents.
package enum DocumentReader {
    /// The document of a 200, nil for anything else.
    package static func document<Document: Decodable>(_ type: Document.Type, _ outcome: HTTPOutcome) -> Document? {
        guard case .answered(200, let body) = outcome else { return nil }
        do {
            return try JSONDecoder().decode(type, from: Data(body))
        } catch {
            // Another program has the port, or another version: to the reader it does not answer.
            return nil
        }
    }
}
