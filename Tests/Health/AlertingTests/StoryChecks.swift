import Alerting
import ClusterHealth
import RaftCore

/// An outage has one start, one length and one page, in the history and in all that is posted. Each is judged by the simulated world.
struct StoryChecks {
    enum Premise: CaseIterable {
        case movedInHold, renamedWhilePaged, renamedWhileSilenced, pagedAfterMaintenance, waitedBehindParent, pagedAfterParent
        case massFailure, resolvedWithLength, pagedAfterShortHold, pagedAfterLongHold, holdRaisedWhilePaged
    }

    struct TrueOutage {
        let start: Int64
        var end: Int64?
        var length: Int64 = 0
        /// How many sets of labels it may have: one more for each maintenance and each new team.
        var pages = 1
        var identities: Set<[String]> = []
    }

    private(set) var violations: [String] = []
    private(set) var reached: Set<Premise> = []
    /// Of each target and member, oldest first.
    private(set) var outages: [String: [TrueOutage]] = [:]
    /// The starts of the outages that somebody has silenced.
    var silenced: [String: [Int64]] = [:]
    private var former: (subjects: [DeliverySimulation.Subject], at: Int64)?
    /// When a maintenance or an ancestor's alert last stood in the way of a page.
    private var excusedAt: [String: Int64] = [:]
    /// The targets whose parent was down at the last look.
    private var behind: Set<String> = []
    /// Until when a target may wait for its own parent, and its targets with it.
    private var waitsUntil: [String: Int64] = [:]
    /// The start of each target's last outage before which the target had worked without its parent.
    private var independentOutage: [String: Int64] = [:]
    private var massIncidents: Set<Int64> = []
    private var counted = [0, 0]

    mutating func look(at world: DeliverySimulation) {
        let subjects = world.targets + world.members
        defer { former = (subjects, world.now) }
        for (before, subject) in zip(former?.subjects ?? subjects, subjects) {
            if subject.downSince != before.downSince || subject.downSince != nil { follow(before, subject, world) }
            if let start = subject.downSince { lookAtPage(before, subject, since: start, world) }
        }
        massIncidents.formUnion((world.recorder.uptime?.massFailures ?? []).map { $0.incident.milliseconds - DeliverySimulation.epoch })
        if world.recorder.uptime?.massFailure != nil {
            let known = world.targets.filter { $0.isListed && !$0.isInMaintenance && ($0.decidedAt <= world.now || $0.downSince != nil) }
            reached.insert(.massFailure)
            expect(2 * known.count { $0.downSince != nil } > known.count, "the history has a mass failure", world)
        }
        lookAtSilences(world)
    }

    /// All that any node posts, whether it arrives or not.
    mutating func posted(_ alerts: [Alert], in world: DeliverySimulation) {
        for alert in alerts where world.recorder.keepsOutageDetails {
            if alert.name == .mostServersDown {
                expect(massIncidents.contains(world.time(in: alert["incident"]) ?? -1), "a mass failure is invented", world)
            }
            guard world.subject(of: alert) != nil else { continue }
            let start = world.outage(of: alert)
            guard let index = outages[alert.who]?.lastIndex(where: { $0.start == start }), var outage = outages[alert.who]?[index] else {
                return expect(false, "no outage of \(alert.who) began at \(alert.annotations["down_since"])", world)
            }
            outage.identities.insert(alert.identity)
            outages[alert.who]?[index] = outage
            expect(outage.identities.count <= outage.pages, "\(alert.who) pages with other labels: \(outage.identities)", world)
            guard alert.annotations["outcome"] == "recovered" else { continue }
            expect(outage.end != nil, "\(alert.who) is said to have recovered", world)
            // The history lists only the latest outages.
            guard let seconds = Int64(alert.annotations["duration_seconds"]) else {
                expect(outages[alert.who, default: []].count - index > Outage.maximumListed, "\(alert.who) has no length", world)
                continue
            }
            reached.insert(.resolvedWithLength)
            let isRight =
                abs(seconds * 1_000 - outage.length) <= 500
                && world.time(in: alert.annotations["up_since"]) == outage.end.map { $0 - $0 % 1_000 }
            expect(isRight, "\(alert.annotations["resolution"]), and not after \(outage.length) ms", world)
        }
    }

    private mutating func follow(_ before: DeliverySimulation.Subject, _ subject: DeliverySimulation.Subject, _ world: DeliverySimulation) {
        var own = outages[subject.name] ?? []
        if before.downSince != nil, let then = former?.at, let last = own.indices.last {
            if !before.isInMaintenance, before.decidedAt <= then { own[last].length += world.now - then }
            if subject.interruptedAt != before.interruptedAt { own[last].pages += 1 }
            if subject.downSince == nil { own[last].end = world.now }
        } else if let start = subject.downSince {
            own.append(TrueOutage(start: start))
        }
        outages[subject.name] = own
        guard subject.isListed, let truth = own.last else { return }
        let told =
            (world.position(of: subject).map(world.recorder.outages(ofTargetAt:))
            ?? world.recorder.uptime?.nodes.outages(of: world.id(of: subject).rawValue))?.first
        let isRight =
            told?.start == world.wall(truth.start) && told?.end == truth.end.map(world.wall) && told?.downMilliseconds == truth.length
        expect(isRight, "the history of \(subject.name) has \(String(describing: told)), and not \(truth)", world)
    }

    /// Each lasting outage pages in time, unless it waits for an ancestor. `OwnerChecks` sees to it that no such wait mutes it.
    private mutating func lookAtPage(
        _ before: DeliverySimulation.Subject, _ subject: DeliverySimulation.Subject, since start: Int64, _ world: DeliverySimulation
    ) {
        let name = subject.name
        guard !subject.isInMaintenance else {
            excusedAt[name] = world.now
            return expect(subject.page == nil, "\(name) pages in maintenance", world)
        }
        if let page = before.page {
            if subject.hold > before.hold { reached.insert(.holdRaisedWhilePaged) }
            if subject.renames > before.renames { reached.insert(silenced[name] == [start] ? .renamedWhileSilenced : .renamedWhilePaged) }
            return expect(subject.page?.member == page.member, "the page of \(name) does not last", world)
        }
        let excused = excusedAt[name] ?? -1
        let parent: DeliverySimulation.Subject? = Self.parent(of: subject, world)
        // How long it has gone on working after the verdict of a parent that is still down.
        let outlived: Int64 = parent.flatMap { Self.verdict(of: $0, world) }.map { (Self.verdict(of: subject, world) ?? start) - $0 } ?? 0
        if outlived > 60_000 { independentOutage[name] = start }
        guard subject.page == nil else {
            if excused > start { reached.insert(subject.interruptedAt > start ? .pagedAfterMaintenance : .pagedAfterParent) }
            let isBehindParent: Bool = parent.map { Self.verdict(of: $0, world) != nil && ($0.page != nil || $0.isInMaintenance) } ?? false
            let needsParent: Bool = independentOutage[name] != start
            let isNeedless: Bool = isBehindParent && needsParent && before.interruptedAt < 0 && parent?.editedAt ?? 0 < start
            if world.now - start < DeliverySimulation.hold { reached.insert(.pagedAfterShortHold) }
            if subject.hold > DeliverySimulation.hold { reached.insert(.pagedAfterLongHold) }
            // In the second of an edit, a round comes before the edit too.
            return expect(world.now - start >= min(before.hold, subject.hold) && !isNeedless, "\(name) pages without need", world)
        }
        if subject.moves > before.moves { reached.insert(.movedInHold) }
        // After a maintenance or a parent's outage, the hold is at least 10 s.
        let mayHaveRestarted: Bool = subject.parent != nil || subject.resumedAt >= start
        var limit: Int64 = max(Self.hold(of: subject, world), mayHaveRestarted ? 10_000 : 0)
        var decidedAt: Int64 = subject.decidedAt
        if let parent {
            // It waits for a probe of its ancestors, and then for one of itself.
            decidedAt = sequence(first: subject) { Self.parent(of: $0, world) }.map { $0.decidedAt + 2_000 }.max() ?? 0
            let isBehind: Bool = Self.verdict(of: parent, world) != nil && outlived <= 62_000
            let parentWaits: Bool = world.now < waitsUntil[parent.name] ?? 0
            // Its hold begins again when the parent recovers, and only once both have data.
            if isBehind, parent.page != nil || parent.isInMaintenance || parentWaits {
                if world.now - start > subject.hold { reached.insert(.waitedBehindParent) }
                excusedAt[name] = world.now + 4_000
            } else if !isBehind, behind.contains(name) {
                excusedAt[name] = world.now + 4_000
            }
            if isBehind { behind.insert(name) } else { behind.remove(name) }
            if isBehind { limit += 60_000 }
        }
        let deadline: Int64 = max(max(start, (excusedAt[name] ?? -1) + 1_000) + limit, decidedAt)
        if parent != nil { waitsUntil[name] = deadline }
        expect(world.now < deadline, "the page of \(name) is late", world)
    }

    /// Only a critical one withholds pages.
    private static func parent(of subject: DeliverySimulation.Subject, _ world: DeliverySimulation) -> DeliverySimulation.Subject? {
        world.targets.first { $0.name == subject.parent && $0.isCritical && $0.isListed }
    }

    /// The time of the verdict, while a target is shown as down. It may have come in maintenance, before the outage began.
    private static func verdict(of subject: DeliverySimulation.Subject, _ world: DeliverySimulation) -> Int64? {
        world.position(of: subject).map { world.recorder.targetSet.rows[$0] }.flatMap {
            $0.isUp == false ? Int64($0.since.milliseconds) : nil
        }
    }

    private static func hold(of subject: DeliverySimulation.Subject, _ world: DeliverySimulation) -> Int64 {
        let isFlapping =
            world.position(of: subject).map { world.recorder.targetSet.rows[$0].isFlapping(at: world.time(world.now)) } ?? false
        return isFlapping ? 300_000 : subject.hold
    }

    private mutating func lookAtSilences(_ world: DeliverySimulation) {
        for (position, server) in world.servers.enumerated() {
            for notification in server.model.notifier.sent[counted[position]...] {
                for alert in notification.firing {
                    guard let subject = world.subject(of: alert), let start = world.outage(of: alert), subject.interruptedAt < start,
                        let since = world.receipts.silencedAt[alert.who], world.now - since > 1_000
                    else { continue }
                    expect(silenced[alert.who]?.contains(start) != true, "\(alert.who) pages through its silence", world)
                }
            }
            counted[position] = server.model.notifier.sent.count
        }
    }

    private mutating func expect(_ holds: Bool, _ violation: @autoclosure () -> String, _ world: DeliverySimulation) {
        if !holds { violations.append("at \(world.now / 1_000) s: \(violation())") }
    }
}
