/// A problem that both the headline and a finding can report, with the name of the member concerned.
public enum HeadlineTopic: Equatable, Sendable {
    case unknown(String)
    case flapping(String)
    case impaired(String)
    case degraded(String)
    case behind(String)
    /// The names of both members, ascending.
    case brokenLink([String])
    case noTolerance
}
