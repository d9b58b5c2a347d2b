/// A problem that both the headline and a finding can tell, with the member that it is about.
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
