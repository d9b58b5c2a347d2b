/// Repair instructions that several messages share.
public enum RepairAdvice {
    /// What to do without a quorum. `members remove` needs a quorum, so `newStore` adds this text by default when it advises that command.
    public static let withoutQuorum: String =
        "start the other voters first. If too few of them can run, stop all nodes, and run \"quorum-exporter recover\" on the one with "
        + "the newest data (docs/recovery.md)"

    /// The harmless causes of a missing or old store. A text names them before it advises anything that gives the store up.
    public static func storeCheck(of member: String) -> String {
        "First check the --storage.path of \(member), and that its disk is mounted."
    }

    /// The steps to give a member an empty store. The text starts in lower case, because it continues a sentence.
    public static func newStore(for member: String, withoutQuorum remedy: String = withoutQuorum) -> String {
        "run \"quorum-exporter members remove \(member)\" at another node. Once that has succeeded, start the member with --cluster.join "
            + "and an empty storage path. Without a quorum, \(remedy)"
    }
}
