/// The machine-readable reason why a command was not carried out. The refusal's text is only for people.
///
/// The raw values are sent between nodes, so they must not change.
public enum RefusalCode: UInt32, CaseIterable, Sendable {
    /// A reason that no node acts on, or one of a later version.
    case other = 1
    /// The node that was to be added is already in a committed configuration.
    case alreadyMember = 2
    /// There is no planned maintenance to cancel.
    case noPlanWaiting = 3
    /// The leader does not have the list whose digest a `RosterCommand.offer` names, so the follower must upload it.
    case listNeeded = 4
}
