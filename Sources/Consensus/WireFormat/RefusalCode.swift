/// The machine-readable reason why a command was not carried out. The refusal's text is only for people.
///
/// The raw values are sent between nodes, so they must not change.
public enum RefusalCode: UInt32, CaseIterable, Sendable {
    /// Any reason that needs no code of its own because no node acts on it. An unknown code from a later version is also decoded as this
    /// case.
    case other = 1
    /// The node that was to be added is already in a committed configuration.
    case alreadyMember = 2
    /// There is no planned maintenance to cancel.
    case noPlanWaiting = 3
    /// A follower has sent only the digest of its target list (`TargetSetCommand.offer`), and the leader needs the list itself. The
    /// follower must upload it.
    case listNeeded = 4
}
