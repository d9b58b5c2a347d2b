import Alerting

extension DeliverySimulation {
    /// What stands between the nodes and one Alertmanager.
    enum Condition: CaseIterable {
        case healthy, stopped, loses, delays
        /// A proxy turns each POST into a GET, whose status is 200.
        case redirects
        case redirectsAndRefusesReads, refusesReads, hasSlowReads, refusesLargePosts, refusesOneTarget, dropsBeyondLimit

        var isReadable: Bool { [.healthy, .redirects, .refusesLargePosts, .refusesOneTarget, .dropsBeyondLimit].contains(self) }

        func accepts(_ member: String) -> Bool {
            [.healthy, .refusesReads, .hasSlowReads, .refusesLargePosts].contains(self) || self == .refusesOneTarget && member != "t0"
        }
    }

    struct Server {
        var model = AlertmanagerModel()
        var condition = Condition.healthy
        /// Of the condition, or the last restart.
        var changedAt: Int64 = 0
        let clockAhead: Int64
        /// How far a proxy's `Date` is ahead of that.
        var dateAhead: Int64
        /// How much longer a post travels than a read.
        var postDelay: Int64 = 0
    }

    struct Node {
        var delivery: Delivery
        var boot = 0
        var isCutOff = false
        /// How it is cut off: a proxy refuses its certificate with status 400.
        var isRefused = false
        /// Of that, or the last restart.
        var changedAt: Int64 = 0
    }

    struct Subject {
        let name: String
        let isCritical: Bool
        var isListed = true
        var downSince: Int64?
        var changedAt: Int64 = 0
        var reason = "refused"
        /// How often it has got another name, address and team.
        var renames = 0
        var moves = 0
        var teams = 0
        var parent: String?
        /// The milliseconds of its label `quorum_alert_for`.
        var ownHold: Int64?
        var isInMaintenance = false
        /// It has failed in maintenance, so its outage has yet to begin.
        var isDownUnseen = false
        /// Of its last edit, or the start or end of a maintenance.
        var editedAt: Int64 = 0
        /// When the probers have a verdict again after that edit.
        var decidedAt: Int64 = 0
        /// When a maintenance or a new team last gave cause for a resolve.
        var interruptedAt: Int64 = -1
        /// When its last maintenance ended.
        var resumedAt: Int64 = -1
        /// Its page in the history. `StoryChecks` compares that with the world, and the other checks follow it to the receivers.
        var page: (member: String, dueAt: Int64)?
        /// The start of its last outage whose page was due.
        var lastPagedOutage: Int64 = -1
        /// When it last came up and died again between two views.
        var crashedAt: Int64 = -1
        /// Of a member: whether its last exit was by a signal, and when an outage last began with one.
        var isStopped: Bool = false
        var stoppedAt: Int64 = -1
        /// While this is set, the member is stopped and started in turn, for so many seconds each.
        var rebooting: (away: Int64, running: Int64)?

        var listedName: String { renames == 0 ? name : "\(name).\(renames)" }
        var hold: Int64 { ownHold ?? DeliverySimulation.hold }
        var team: String { teams == 0 ? "" : "\(teams)" }
        /// It is down, and a resolve of an earlier page waits to tell how that ends.
        var awaitsPage: Bool { downSince != nil && page == nil }
    }

    struct Flight {
        let request: DeliveryRequest
        let node: Int
        let boot: Int
        let term: UInt64
        /// Nil when it is lost, or has arrived.
        var arrivesAt: Int64?
        var timesOutAt: Int64?
        var response: (at: Int64, outcome: DeliveryOutcome)?
    }
}
