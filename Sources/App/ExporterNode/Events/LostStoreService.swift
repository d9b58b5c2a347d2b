import ClusterHealth
import EventRecord
import Lifecycle
import NodeReplica
import RaftCore
import ViewDocuments

/// Records an event when a member runs without its old store. The cluster refuses such a node, so no verdict shows that it is running.
struct LostStoreService: Service {
    let driver: NodeDriver
    let inbox: EventInbox

    func run() async throws {
        await cancelWhenGracefulShutdown {
            var told: [NodeID] = []
            await repeatUntilCancelled(pause: .seconds(1), pausesFirst: true) {
                let snapshot: ReplicaSnapshot = driver.snapshot
                let absent: [Membership.Member] = (snapshot.status.membership?.members ?? []).filter {
                    $0.id != snapshot.status.id && !snapshot.reaches($0.id)
                }
                told = told.filter(absent.map(\.id).contains)
                for member in absent where !told.contains(member.id) {
                    guard await driver.emptiedMembers.contains(member.id) else { continue }
                    told.append(member.id)
                    let now: Int64 = SystemClock.wall().milliseconds
                    inbox.add([RecordedEvent(.node, of: [member.name], "runs without its old store", at: now)])
                }
            }
        }
    }
}
