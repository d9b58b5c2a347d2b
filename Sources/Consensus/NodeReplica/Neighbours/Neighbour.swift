import RaftCore
import WireFormat

extension Neighbours {
    /// A node at the other end of an accepted connection.
    struct Neighbour: Equatable, Sendable {
        let connection: ConnectionID
        var greeting: Greeting
        /// Whether the peer may send frames of full size. Non-members may send only small ones.
        var isTrusted: Bool
        /// How often dialling the member's stored address has failed while this connection was provisional (see `isProvisional`).
        var failuresAtStoredAddress: Int = 0
        /// The greeting of another member that has responded at the stored address while this connection was provisional. The address is
        /// not dialled until that member restarts, because each dial would replace this node's working connection to it.
        var occupant: Greeting?

        var id: NodeID { greeting.hello.incarnation }
        var name: String { greeting.hello.memberName }
        var hasStoredAddressFailed: Bool { failuresAtStoredAddress >= Self.enoughFailures }

        /// One failed dial proves nothing, because it may have begun before the member's process had started.
        static let enoughFailures: Int = 2
    }
}
