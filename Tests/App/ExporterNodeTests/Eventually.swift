/// Nothing has happened for too long.
struct WaitedInVain: Error, CustomStringConvertible {
    let description: String
}

/// Waits for something that usually comes within a moment.
///
/// - Throws: `WaitedInVain` after two minutes.
func eventually(_ what: String, _ hasCome: () async throws -> Bool) async throws {
    let end = ContinuousClock.now + .seconds(120)
    while try await !hasCome() {
        guard ContinuousClock.now < end else { throw WaitedInVain(description: "waited in vain for \(what)") }
        try await Task.sleep(for: .milliseconds(10))
    }
}
