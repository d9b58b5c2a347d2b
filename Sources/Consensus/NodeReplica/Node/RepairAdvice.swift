/// The steps of repairs that several messages advise.
public enum RepairAdvice {
    /// `members remove` needs a quorum, so each text that advises it also says this.
    public static let withoutQuorum: String =
        "start the other voters first. If too few of them can run, stop all nodes, and run \"quorum-exporter recover\" on the one with "
        + "the newest data (docs/recovery.md)"

    /// How a member gets an empty store. It begins in the middle of a sentence.
    public static func newStore(for member: String, withoutQuorum remedy: String = withoutQuorum) -> String {
        "run \"quorum-exporter members remove \(member)\" at another node. Once that has succeeded, start the member with --cluster.join "
            + "and an empty storage path. Without a quorum, \(remedy)"
    }
}
