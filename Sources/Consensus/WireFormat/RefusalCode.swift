/// Why a command was not carried out, for a node that acts on the reason. The words beside it are only for people.
///
/// The numbers travel between nodes, so they never change.
public enum RefusalCode: UInt32, CaseIterable, Sendable {
    /// A reason that no node acts on, or one of a later version.
    case other = 1
    /// A committed configuration has the node that was to be added.
    case alreadyMember = 2
    /// There is no planned maintenance to cancel.
    case noPlanWaiting = 3
    /// The leader lacks the list of a `RosterCommand.offer`.
    case listNeeded = 4
}
