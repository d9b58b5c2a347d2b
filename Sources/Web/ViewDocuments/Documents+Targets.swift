package import ClusterHealth
import RaftCore
package import StatusDocuments
import WatchList

extension Documents {
    /// Summarises the targets of a scope. Returns nil if the cluster has never had targets.
    ///
    /// - Complexity: O(targets), with a small constant.
    func targetsSummary(_ view: ClusterHealthView, _ scope: TargetScope? = nil) -> TargetsSummaryDocument? {
        guard view.targetSet.hasHadTargets, view.clusterTime != nil else { return nil }
        let reading: ViewReading = reader.reading(of: view)
        let scope: TargetScope = scope ?? TargetScope([], in: reading)
        let overview: TargetSetOverview = reading.overview
        let limit = TargetsSummaryDocument.maximumItems
        func count(_ state: TargetState) -> Int {
            scope.labels.isEmpty ? overview.count(state) : scope.positions.count(where: { reading[$0].state == state })
        }
        let filter: TargetFilter = TargetFilter(states: [.down], labels: scope.labels)
        let down: [TargetStatus] = count(.down) == 0 ? [] : overview.positions(matching: filter).prefix(limit).map { reading[$0] }
        var summary: TargetsSummaryDocument = TargetsSummaryDocument(
            counts: counts(count), isBlind: reading.isBlind, down: down.map(\.name),
            groups: scope.explanation(from: reader).prefix(limit).map { document($0, reading) },
            list: view.targetSet.list.map { list in
                TargetListMarkDocument(
                    digest: list.digest.checksum.hexadecimal, source: list.source, isByHand: list.isByHand, at: timestamp(list.wallTime))
            },
            revision: view.targetSet.revision)
        summary.scope = scope.words
        if down.contains(where: { $0.distinctTitle != nil }) { summary.downTitles = down.map(\.title) }
        if overview.isMost(overview.count(.down)) { summary.isMostDown = true }
        summary.namedProbers = NamedProbersDocument(reading, scope)
        if view.targetSet.hasWaitingChecks { summary.hasWaitingChecks = true }
        let warned: [TargetStatus] = reading.troubled.map { reading[$0] }.filter { !$0.warnings.isEmpty && scope.contains($0.position) }
        guard !warned.isEmpty else { return summary }
        summary.counts.warning = warned.count
        summary.warnings = TargetWarnings.kinds.compactMap { kind, label in
            let some: [TargetStatus] = warned.filter { $0.warnings.contains(kind) }
            return some.isEmpty ? nil : WarningDocument(kind: label, count: some.count, titles: some.prefix(limit).map(\.title))
        }
        return summary
    }

    /// Builds the response to a query for targets. Documents are built only for the targets that are shown.
    ///
    /// - Parameter age: the view's age; nil before the first round.
    package func targets(_ view: ClusterHealthView, _ question: TargetsQuestion, age: Duration?, serveLimit: Duration? = nil)
        -> TargetsDocument
    {
        let reading: ViewReading = reader.reading(of: view)
        var document = TargetsDocument(
            ageSeconds: age.map { $0 / .seconds(1) }, isStale: freshness.isStale(age, serveLimit: serveLimit), isBlind: reading.isBlind,
            total: 0, targets: [])
        guard view.clusterTime != nil else { return document }
        let overview: TargetSetOverview = reading.overview
        var positions: [Int] = self.positions(selectedBy: question, in: reading)
        let dependents: [Int: [Int]] = dependents(in: view)
        if let parent = question.behind {
            positions = positions.filter(Set(dependents.first { reading[$0.key].name == parent }?.value ?? []).contains)
        }
        document.total = positions.count
        if let name = question.group {
            document.groups = overview.groups(of: positions, by: name).prefix(question.limit).map { self.document($0, reading) }
            return document
        }
        if question.isFolded {
            let behind: Set<Int> = Set(positions.flatMap { dependents[$0] ?? [] })
            positions.removeAll(where: behind.contains)
            let outages = foldOutages(&positions, reading, apart: behind.union(dependents.keys)).prefix(question.limit)
            let maintained = overview.groups(overview.inMaintenance, with: .maintenance, at: positions)
            positions = overview.positions(positions, without: .maintenance, of: maintained)
            let others = maintained.prefix(question.limit - outages.count).map { group in
                var document = self.document(group, reading)
                document.maintenance = maintenance(of: group.label, reading)
                return document
            }
            document.groups = Array(outages) + others
        }
        let losses: [ProberLoss] = view.proberLosses
        document.targets = positions.prefix(question.limit).map {
            var item: TargetDocument = self.document(reading[$0], view, losses, dependents)
            if question.wantsLastDay { item.lastDay = LastDayDocument(reading[$0], view) }
            return item
        }
        if document.isStale {
            for position in document.targets.indices { document.targets[position].page?.outdate() }
            for position in (document.groups ?? []).indices { document.groups?[position].page?.outdate() }
        }
        return document
    }

    func targetEvents(_ targetSet: TargetSet) -> [TargetEventDocument]? {
        guard targetSet.hasHadTargets else { return nil }
        let titles: TargetTitles = reader.titles(of: targetSet)
        return targetSet.events.map { event in
            let names: [String] = event.names.map(titles.published)
            var item: TargetEventDocument = TargetEventDocument(
                event: event.kind.label, count: Int(event.count), names: names,
                labels: LabelsDocument(event.labels.map { ($0.name, titles.published($0.withMaskedCheck.value)) }),
                reason: event.problem?.label, at: timestamp(event.wallTime))
            if event.removed > 0 { item.removed = Int(event.removed) }
            let titled: [String] = event.names.map(titles.publishedTitle)
            if titled != names { item.titles = titled }
            let causes: [TargetEventDocument.Cause] = event.causes.map {
                TargetEventDocument.Cause(reason: $0.reason, count: Int($0.count))
            }
            if !causes.isEmpty { item.causes = causes.sorted { $0.count > $1.count } }
            return item
        }
    }

    func labels(of status: TargetStatus) -> [Target.Label] { revealsSecrets ? status.target.labels : status.published.labels }

    func document(_ status: TargetStatus, _ view: ClusterHealthView, _ losses: [ProberLoss], _ dependents: [Int: [Int]]) -> TargetDocument {
        let target: Target = status.target
        let published: PublishedTarget = status.published
        let reason: String? = status.failure?.reason
        var item = TargetDocument(
            name: published.name, address: published.address, probe: target.probe.label, labels: document(labels(of: status)),
            state: status.state.asMemberState.label, isUp: status.isUp, since: status.since.map(timestamp), reason: reason,
            isFlapping: status.isFlapping,
            transitions: [
                TransitionCountDocument(to: MemberState.up.label, count: UInt64(status.timesUp)),
                TransitionCountDocument(to: MemberState.down.label, count: UInt64(status.timesDown)),
            ],
            maintenance: status.maintenance.flatMap { document($0, view) })
        if revealsSecrets { item.address = target.address }
        item.title = status.distinctTitle
        item.cause = reason.flatMap { status.presentCause(own: explainer?.causes()(status.id))?.text(first: $0) }
        item.page = page(of: status, view, dependents: dependents[status.position]?.count)
        if case let warnings = status.warnings, !warnings.isEmpty {
            item.warnings = warnings.labels
            item.warningText = view.wallTime.flatMap { explainer?.text(of: warnings, target, id: status.id, at: $0) }
        }
        explainer?.explain(&item, target, id: status.id, isProbedHere: view.targetSet.isProbed(at: status.position, by: own.name))
        if status.isUp == nil, let loss = losses.first(where: { $0.positions.position(of: status.position) != nil }) {
            item.detail = "too few probers: \(loss.missing)"
            item.phases = nil
        }
        return item
    }

    /// Takes the targets that went down together out of `positions`, and returns their groups.
    private func foldOutages(_ positions: inout [Int], _ reading: ViewReading, apart: Set<Int>) -> [TargetGroupDocument] {
        let groups = reader.explanation(of: reading)
        guard let name = groups.first?.label.name else { return [] }
        let down = Dictionary(grouping: reading.filter { $0.state == .down && !apart.contains($0.position) }) { $0.target.label(name) }
        var listed = Set(positions)
        defer { positions = positions.filter(listed.contains) }
        return groups.compactMap { group in
            guard let outage = SharedOutage(among: down[group.label.value] ?? []) else { return nil }
            let together: [Int] = outage.targets.map(\.position)
            guard !listed.isDisjoint(with: together) else { return nil }
            listed.subtract(together)
            var item = document(group, reading)
            item.since = timestamp(outage.since)
            item.reason = outage.reasons.first
            if together.count < item.counts.down { item.together = together.count }
            if outage.reasons.count > 1 { item.reasons = outage.reasons }
            if let first = item.reason, let cause = explainer?.causes() {
                let seen: [PresentCause] = outage.targets.compactMap { $0.presentCause(own: cause($0.id)) }
                let common: PresentCause? = seen.allSatisfy { $0 == seen.first } ? seen.first : nil
                let present: PresentCause? = PresentCause(among: seen.map(\.reason), first: first, own: common)
                item.cause = present?.text(first: first)
            }
            let pages: [PageDocument?] = outage.targets.map { page(of: $0, reading.view) }
            if pages.allSatisfy({ $0?.reason != nil && $0 == pages[0] }) { item.page = pages[0] }
            return item
        }
    }

    /// The maintenance that all targets with a label have in common.
    private func maintenance(of label: Target.Label, _ reading: ViewReading) -> MaintenanceDocument? {
        let all = reading.view.targetSet.maintained.filter { reading.status(of: $0.target)?.target.labels.contains(label) ?? false }
        guard let first = all.first?.maintenance, all.allSatisfy({ $0.maintenance == first }) else { return nil }
        return document(first, reading.view)
    }

    private func document(_ group: TargetGroup, _ reading: ViewReading) -> TargetGroupDocument {
        let typical: (since: WallTime, reason: String)? = group.typical.flatMap { reading[$0].failure }
        return TargetGroupDocument(
            label: group.label.name, value: group.label.value, counts: counts(group.count),
            since: typical.map { timestamp($0.since) }, reason: typical?.reason)
    }

    private func counts(_ count: (TargetState) -> Int) -> TargetCountsDocument {
        TargetCountsDocument(
            up: count(.up) + count(.flapping), down: count(.down), unknown: count(.unknown), maintenance: count(.maintenance),
            flapping: count(.flapping))
    }

    private func document(_ labels: [Target.Label]) -> LabelsDocument { LabelsDocument(labels.map { ($0.name, $0.value) }) }
}

/// The parameters of an API request that selects targets.
package struct TargetsQuestion: Equatable, Sendable {
    package var filter = TargetFilter()
    /// The words of the search, as the client has written them.
    var words: [String] = []
    /// The label by whose values the targets are grouped and counted; nil to list single targets.
    var group: String?
    /// Whether targets that went down together are shown as one group.
    var isFolded = false
    /// The name of a parent target. If set, selects only the dependent targets whose alerts are held back by this parent's alert.
    var behind: String?
    /// The maximum number of groups, and of targets, in the response.
    var limit = 100
    /// Whether each target comes with its last 24 hours.
    var wantsLastDay: Bool = false

    /// An error in a request, in one line.
    package struct RequestError: Error, Equatable {
        package let text: String
    }

    init() {}

    /// Parses the query parameters that docs/api.md describes. Unknown parameters are ignored, as on all other routes.
    package init(_ query: [(name: String, value: String)]) throws(RequestError) {
        var states: [TargetState] = []
        var labels: [Target.Label] = []
        var takesWarnings: Bool = false
        for (name, value) in query {
            switch name {
            case "state":
                states += try TargetsQuestion.states(value)
                takesWarnings = takesWarnings || value.split(separator: ",").contains("warning")
            case "search": words += value.split(separator: " ").map { String($0) }
            case "label":
                guard let mark = value.firstIndex(of: ":"), mark != value.startIndex else {
                    throw RequestError(text: "label is \"\(value)\"; allowed is name:value, such as rack:r7")
                }
                labels.append(Target.Label(name: String(value[..<mark]), value: String(value[value.index(after: mark)...])))
            case "group": group = value
            case "behind": behind = value
            case "fold": isFolded = value == "true"
            case "last_day": wantsLastDay = value == "true"
            case "limit":
                guard let number = Int(value), (0...TargetList.maximumTargets).contains(number) else {
                    throw RequestError(text: "limit is \"\(value)\"; allowed is a number from 0 to \(TargetList.maximumTargets)")
                }
                limit = number
            default: break
            }
        }
        filter = TargetFilter(states: states, labels: labels)
        filter.takesWarnings = takesWarnings
    }

    private static func states(_ text: String) throws(RequestError) -> [TargetState] {
        var states: [TargetState] = []
        for name in text.split(separator: ",") {
            switch name {
            // Flapping targets count as up too.
            case "up": states += [.up, .flapping]
            case "flapping": states.append(.flapping)
            case "down": states.append(.down)
            case "unknown": states.append(.unknown)
            case "maintenance": states.append(.maintenance)
            case "warning": break
            default: throw RequestError(text: "state is \"\(name)\"; allowed are \(Words.list(TargetsDocument.stateFilters))")
            }
        }
        return states
    }
}

extension TargetSetEvent.Kind {
    fileprivate var label: String {
        switch self {
        case .up: "up"
        case .down: "down"
        case .blind: "blind"
        case .sighted: "sighted"
        case .list: "list"
        }
    }
}
