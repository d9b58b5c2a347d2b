/// Why a MySQL server does not let this prober log in. It says nothing about other clients, so the target can still be up.
public enum LoginObstacle: CaseIterable, Sendable {
    /// The probes' account is missing or unusable.
    case missingAccount
    /// The server has blocked the prober's address.
    case blocked
}
