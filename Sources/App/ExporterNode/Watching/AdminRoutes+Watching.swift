import ClusterHealth
import Diagnostics
import Findings
import Foundation
import MetricsServer
import NodeReplica
import ProbeKinds
import RaftCore
import RegularExpressions
import StatusDocuments
import TargetAudits
import ViewDocuments
import WatchList
import WireFormat

extension AdminRoutes {
    /// The longest timeout for applying a target list. A long list needs time on a slow machine or link.
    private static let maximumListBudget: Duration = .seconds(150)

    /// The admin socket's limits, which allow a whole target list in one request. Only the user that runs the node can open the socket.
    static var limits: WebLimits {
        var limits = WebLimits()
        limits.requestBodyBytes = 4 * TargetList.maximumBytes
        // The timeout is long, because `alerts test` waits for its notification.
        limits.responseTimeout = .seconds(180)
        return limits
    }

    var targetRoutes: [Route] {
        [
            // A target takes at least about 100 bytes.
            Route(.post, "/api/v1/targets", workload: { Workload(rows: $0.body.count / 100) }, handler: watch),
            Route(.delete, "/api/v1/targets/sources", handler: dropSource),
            Route(.get, "/api/v1/targets/settings") { _ in
                try json(ListSettingsDocument(modules: modules.current.definedNames, files: ownList.paths))
            },
        ]
    }

    private func dropSource(_ request: WebRequest) async throws -> WebResponse {
        guard driver.snapshot.caughtUp else { throw HTTPError.notCaughtUp }
        let given = request.queryValue("source")
        let names = driver.snapshot.view.targetSet.sources.map(\.name)
        guard let name = names.first(where: { $0 == given || $0 + "/" == given || $0.published == given }) else {
            let known: String = names.isEmpty ? "none" : Words.list(names.map(\.published))
            throw HTTPError(409, "refused", "there is no such source; the cluster has \(known)")
        }
        guard !polledSources.contains(name) else {
            throw HTTPError(409, "refused", "this node still polls \(name). Remove it from --watch.prometheus on all nodes first")
        }
        return try respond(
            await driver.request(.changeTargetSet(.dropSource(name)), within: budget(of: request)), done: "\(name.published) is dropped")
    }

    /// Makes a target list the active list. With `dry-run=true`, only reports what would change.
    func watch(_ request: WebRequest) async throws -> WebResponse {
        let list: TargetList = try AdminRoutes.list(request.body)
        var checked: TargetModules = TargetModules(modules.current)
        for target in list.targets where target.hasChecks {
            guard let unusable = checked.ignoredChecks(of: target).first else { continue }
            throw HTTPError.badRequest("\(target.name): \(unusable); remove it, or change the module")
        }
        guard driver.snapshot.caughtUp else { throw HTTPError.notCaughtUp }
        let undefined = UndefinedModules(in: list, modules: modules.current).refusals(replacing: driver.snapshot.view.targetSet)
        guard undefined.isEmpty else { throw HTTPError.badRequest(undefined.map(\.reason).joined(separator: "; ")) }
        let node = driver.snapshot.status.membership?.member(driver.snapshot.status.id)?.name ?? ""
        let command = OperatorRequest.Command.changeTargetSet(.apply(list, at: node))
        // Every node must be able to decode the log entry.
        // Check that here, because a leader's own command never passes through the decoder.
        if let flaw = flaw(in: command) { throw HTTPError.badRequest("the list cannot be kept: \(flaw)") }
        if request.queryValue("dry-run") == "true" {
            guard driver.snapshot.status.leader != nil else { throw HTTPError(503, "unavailable", OperatorWords.noLeader) }
            return try json(try changes(list, at: node))
        }
        let predicted: TargetChangesDocument? = try? changes(list, at: node)
        // This node's copy may be old, so only the leader can refuse the list, or say that it is active already.
        let budget: Duration = request.timeout(atMost: Self.maximumListBudget)
        let deadline: MonotonicInstant = SystemClock.moment().monotonic + budget
        let wasActive: Bool = driver.snapshot.view.targetSet.list?.digest == list.digest
        var outcome: OperatorOutcome = await driver.request(command, within: budget)
        if case .unknown = outcome {
            let witness = ListWitness(digest: list.digest, wasActive: wasActive, lostAt: SystemClock.moment().monotonic)
            outcome = try await witness.wait(on: driver, until: deadline, unknown: outcome)
        }
        let count = list.targets.count
        let done: String = count == 1 ? "1 target is active" : "\(Words.number(count)) targets are active"
        return try respond(outcome, done: done, changes: predicted)
    }

    /// The difference that a list would make.
    ///
    /// - Throws: the reason why the list would be refused.
    private func changes(_ list: TargetList, at node: String) throws(HTTPError) -> TargetChangesDocument {
        let view = driver.snapshot.view
        let time = view.clusterTime ?? ClusterTime(milliseconds: 0)
        let wallTime = view.wallTime ?? WallTime(milliseconds: 0)
        let change: TargetSetChange?
        do throws(TargetSetRefusal) {
            if let refusal = view.levelRefusal(of: .apply(list, at: node)) { throw refusal }
            change = try view.change(for: .apply(list, at: node), members: view.membership, at: time, wallTime: wallTime)
        } catch {
            throw HTTPError(409, "refused", OperatorWords.reason(error))
        }
        var document = TargetChangesDocument(change, of: view.targetSet)
        let audit: TargetAudit = TargetAudit(targets: list.targets, modules: modules.current, thresholds: thresholds)
        let imported: [Target] = zip(view.targetSet.rows, view.targetSet.targets).filter(\.0.isImported).map(\.1)
        let warnings: [String] =
            (audit.forecast + audit.findings() + [TargetAudit.brokenDependencies(among: list.targets + imported)]).flatMap {
                $0?.lines ?? []
            }
            + list.targets.strangeProbers(besides: view.membership?.voterNames ?? [])
        if !warnings.isEmpty { document.warnings = warnings }
        document.losses = change.flatMap { TargetChangesDocument.losses(by: $0, of: view.targetSet) }
        return document
    }

    /// Reads a `TargetListDocument`.
    static func list(_ body: [UInt8]) throws(HTTPError) -> TargetList {
        let document: TargetListDocument
        do {
            document = try JSONDecoder().decode(TargetListDocument.self, from: Data(body))
        } catch {
            throw HTTPError.badRequest("the body is not a target list, such as {\"targets\":[…]}")
        }
        var targets: [Target] = []
        targets.reserveCapacity(document.targets.count)
        let patterns: PatternBudget = .forTargetList()
        for item in document.targets {
            if Target.hasUser(item.address) {
                throw HTTPError.badRequest("\(Redaction.invalidValue(item.address)) has a user name in it; allowed: a URL without one")
            }
            guard let probe = Target.Probe.allCases.first(where: { $0.label == item.probe }) else {
                throw HTTPError.badRequest("\(item.name): the probe is \"\(item.probe)\"; allowed are tcp, http and icmp")
            }
            let labels = item.labels.labels.map { Target.Label(name: $0.name, value: $0.value) }
            if let error = labels.compactMap({ SettingLabel.error(in: $0, among: labels, patterns: patterns) }).first {
                throw HTTPError.badRequest("\(item.name): \(error)")
            }
            var target = Target(name: item.name, address: item.address, probe: probe, labels: labels)
            target.module = item.module ?? ""
            target.hostname = item.hostname ?? ""
            target.intervalMilliseconds = item.intervalMilliseconds ?? 0
            target.timeoutMilliseconds = item.timeoutMilliseconds ?? 0
            guard target.intervalMilliseconds == 0 || TargetSetTiming.range.contains(.milliseconds(target.intervalMilliseconds)),
                .milliseconds(target.timeoutMilliseconds) <= TargetSetTiming.range.upperBound
            else {
                throw HTTPError.badRequest("\(item.name): allowed are an interval from 200ms to 1h, and a timeout of at most 1h")
            }
            targets.append(target)
        }
        let written: TargetList = TargetList(targets)
        let list: TargetList = written.maskingSecrets() ?? written
        guard list.targets.count <= TargetList.maximumTargets, list.targets.reduce(0, { $0 + $1.size }) <= TargetList.maximumBytes else {
            throw HTTPError.badRequest(
                "the list is too long; at most \(TargetList.maximumTargets) targets and \(TargetList.maximumBytes) bytes of text"
            )
        }
        return list
    }
}

extension TargetChangesDocument {
    /// Summarises which targets a change adds, removes, edits and renames.
    ///
    /// - Parameter change: the change to the target set, or nil if nothing changes.
    init(_ change: TargetSetChange?, of targetSet: TargetSet) {
        let change: TargetSetChange = change ?? TargetSetChange()
        func names(_ ids: [TargetID]) -> [String] { ids.compactMap(targetSet.position(of:)).map { targetSet.targets[$0].name } }
        let continued: [Inheritance.Move] = Inheritance(targetSet, change).continued
        // A target whose address or probe has changed is both removed and added. Report it as changed.
        let moved: Set<String> = Set(continued.filter { $0.former == $0.new }.map(\.new))
        let all: Names = Names(
            added: Set(change.added.map(\.name)).subtracting(moved).sorted(),
            removed: Set(names(change.removed)).subtracting(moved).sorted(),
            changed: moved.union(names(change.relabelled.map(\.target) + change.updated.map(\.id))).sorted())
        let renamed: Int = continued.count - moved.count
        self.init(added: all.added.count - renamed, removed: all.removed.count - renamed, changed: all.changed.count, renamed: renamed)
        self.names = all
        let pairs: [Rename] = continued.filter { $0.former != $0.new }.map { Rename(from: $0.former, to: $0.new) }
        if !pairs.isEmpty { renames = pairs.sorted { $0.from < $1.from } }
    }

    /// What the targets take along that the change removes, and that no other target continues. Nil if there are no such targets.
    static func losses(by change: TargetSetChange, of targetSet: TargetSet) -> [Loss]? {
        let plans: [MaintenancePlan] = targetSet.schedule.plans.filter { $0.start < $0.end }
        let losses: [Loss] = Inheritance(targetSet, change).ended.sorted().map { name in
            Loss(name: name, plans: plans.filter { $0.subject == .target(name) }.map(\.reason))
        }
        return losses.isEmpty ? nil : losses
    }
}
