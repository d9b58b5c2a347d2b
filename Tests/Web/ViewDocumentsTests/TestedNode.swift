import ClusterHealth
import NodeReplica
import RaftCore

/// The node that makes the documents.
let testedNode: Membership.Member = Membership.Member(id: NodeID(7), name: "a", role: .voter, address: "a:1", webURL: "http://a.example:1")
let testedVersion: String = "1.2.3"
let testedMoment: Moment = Moment(monotonic: MonotonicInstant(nanoseconds: 1 << 40), wall: WallTime(milliseconds: 1_800_000_000_000))
