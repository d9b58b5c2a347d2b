/// A probe as it counts for response times, in the history and in the histogram alike. Only regular probes outside maintenance count, once
/// each.
public enum CountedProbe: Equatable, Sendable {
    case success(Duration)
    /// The probe timed out after it had connected. It is a failure, and also slower than every bound.
    case timeout(Duration)
    /// Any other failure, such as a refusal or a lost ping. It has no response time.
    case failure
}
