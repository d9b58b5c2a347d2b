package import ClusterHealth
import DocumentFiles
package import Findings
package import ProbeKinds
import ProbeOptions
import StatusDocuments
import ViewDocuments
import WatchList

/// Finds mismatches between a target list and a node's modules and flags. The running node, `watch apply` and `check-config` all use it.
package struct TargetAudit {
    let targets: [Target]
    let modules: ModuleSet
    let thresholds: ThresholdCheck

    private static let maximumLines: Int = 20
    /// How much longer a parent's hold (the delay before its alert) may be than that of a dependent target, before the audit warns. The
    /// dependent target waits an extra minute for the parent's alert. Half of that minute is reserved for a parent that is declared down
    /// later than the target.
    private static let toleratedExcess: Duration = .seconds(30)

    package init(targets: [Target], modules: ModuleSet, thresholds: ThresholdCheck) {
        self.targets = targets
        self.modules = modules
        self.thresholds = thresholds
    }

    /// Returns the findings about target labels that are ignored, and advice about settings that are probably unintended.
    ///
    /// - Parameter unread: the targets whose labels this node has not already checked while reading a file or an import.
    package func findings(unread: [Target] = []) -> [Finding?] {
        var checked: TargetModules = TargetModules(modules)
        let withChecks: [Target] = targets.filter(\.hasChecks)
        var causes: [(name: String, text: String)] = []
        var moduleAdvice: [(name: String, text: String)] = []
        // Ask both in one pass, because `checked` remembers only a few targets.
        for target in withChecks {
            causes += checked.ignoredChecks(of: target).map { (target.name, $0) }
            moduleAdvice += checked.advice(about: target).map { (target.name, $0) }
        }
        causes += unread.flatMap { target in target.labels.compactMap(SettingLabel.complaint).map { (target.name, $0) } }
        let names: [String] = Set(causes.map(\.name)).sorted()
        var advice: [(name: String, text: String)] = withChecks.filter(checksARedirect).map { ($0.name, Self.redirectAdvice) }
        advice += moduleAdvice
        advice += targets.flatMap { target in misfits(of: target).map { (target.name, $0) } }
        advice += unread.flatMap { target in target.labels.compactMap(SettingLabel.advice).map { (target.name, $0) } }
        advice += parentsThatNeverPage + parentsThatPageLate
        return [
            Finding(.labelIgnored, lines: Self.lines(causes), count: names.count, names: names),
            Finding(.labelIgnored, lines: PublicSelection(targets).warnings),
            Finding(.advice, lines: thresholds.warnings(about: targets, modules) + Self.lines(advice)),
        ]
    }

    /// Returns a finding about the `quorum_depends_on` labels that are ignored, because the parent does not exist or the labels form a
    /// cycle.
    ///
    /// - Parameter all: all targets, including the imported ones, because a parent may be among those.
    package static func brokenDependencies(among all: [Target]) -> Finding? {
        let dependencies: Dependencies = Dependencies(all)
        let start: String = "the label \(Dependencies.label) is ignored, because"
        // Each hint takes a pass over all targets, so only the first few names get one.
        let missing: ArraySlice<String> = Set(dependencies.orphans.compactMap { all[$0].parentName }).sorted().prefix(5)
        let titles: TargetTitles = TargetTitles(missing.isEmpty ? [] : all)
        let hints: [String: String] = Dictionary(uniqueKeysWithValues: missing.map { ($0, hint(about: $0, among: all, titles)) })
        let causes: [(name: String, text: String)] =
            dependencies.orphans.map { position in
                let parent: String = all[position].parentName ?? ""
                return (all[position].name, "\(start) no target is called \(parent.quoted)\(hints[parent] ?? "")")
            }
            + dependencies.cyclic.map { (all[$0].name, "\(start) it leads back to the target itself") }
        return Finding(.labelIgnored, lines: lines(causes), count: causes.count, names: causes.map(\.name).sorted())
    }

    /// Returns a finding about the targets whose names or labels have a secret. Only a list from an earlier version has such targets.
    package static func publishedSecrets(among listed: [Target]) -> Finding? {
        let names: [String] = TargetList(listed).namesPublishingASecret
        return names.isEmpty ? nil : Finding(.secretPublished, count: names.count, names: names)
    }

    /// Returns a finding about the operators' plans that cover no target.
    package static func strandedPlans(in targetSet: TargetSet) -> Finding? {
        let subjects: [String] = targetSet.strandedPlans.compactMap { (plan: MaintenancePlan) -> String? in
            switch plan.subject {
            case .member: nil
            case .target(let name): name.published
            case .labels(let labels): Documents.title(of: labels)
            }
        }
        let names: [String] = Set(subjects).sorted()
        return names.isEmpty ? nil : Finding(.planWithoutTarget, count: names.count, names: names)
    }

    /// The findings about the targets that could not be probed if the list were active.
    package var forecast: [Finding?] {
        let own: [String] = modules.obstacles(for: targets, local: false)
        let local: [String] = modules.obstacles(for: targets, local: true)
        return [
            Finding(.targetsUnknown, of: UnknownCause.module.rawValue, lines: own),
            Finding(.targetsUnknown, of: UnknownCause.other.rawValue, lines: local),
            Finding(.entryIgnored, lines: modules.invalidAddresses(among: targets)),
        ]
    }

    /// A hint to append to the message about a parent that does not exist.
    private static func hint(about parent: String, among all: [Target], _ titles: TargetTitles) -> String {
        let meant: [String] = titles.positions(meantBy: parent, comparesSecrets: false).prefix(3).map { all[$0].name.quoted }
        guard meant.isEmpty else { return "; the label takes the parent's name, so write \(Words.list(meant, joinedBy: "or"))" }
        let words: [Substring] = parent.split { ",; ".contains($0) }
        let namesSeveral: Bool = parent.contains(",") || words.prefix(3).count { word in all.contains { $0.name == word } } > 1
        if namesSeveral { return "; a target can have only one parent" }
        let hosts: [String] = all.lazy.filter { $0.address.hasPrefix(parent + ":") }.prefix(3).map(\.name.quoted)
        let near: [String] = hosts.isEmpty ? NearestName.of(parent, among: all.map(\.name)).map { [$0.quoted] } ?? [] : hosts
        return near.isEmpty ? "" : "; did you mean \(Words.list(near, joinedBy: "or"))?"
    }

    private var parentsThatNeverPage: [(name: String, text: String)] {
        guard !targets.allSatisfy(\.isCritical) else { return [] }
        let dependencies: Dependencies = Dependencies(targets)
        return targets.indices.compactMap { position in
            guard let parent = dependencies.parent(of: position).map({ targets[$0] }), !parent.isCritical else { return nil }
            let cause: String = "the parent \(parent.name.quoted) does not page, because of its label severity"
            return (targets[position].name, "\(cause), so the targets that depend on it page as usual")
        }
    }

    private var parentsThatPageLate: [(name: String, text: String)] {
        let holds = OwnHolds(targets)
        guard !holds.isEmpty else { return [] }
        let dependencies = Dependencies(targets)
        func hold(_ position: Int) -> Duration { .milliseconds(holds.milliseconds(at: position) ?? thresholds.holds.usualMilliseconds) }
        func text(_ position: Int) -> String { DurationText.format(hold(position)) }
        return targets.indices.compactMap { position in
            guard let parent = dependencies.parent(of: position), targets[parent].isCritical,
                hold(parent) > hold(position) + Self.toleratedExcess
            else { return nil }
            let cause: String = "the hold is \(text(position)), but that of the parent \(targets[parent].name.quoted) is \(text(parent))"
            let advice: String = "Set \(OwnHolds.label) so that the parent's hold is no longer than the target's"
            return (targets[position].name, "\(cause), so the target can page before its parent. \(advice)")
        }
    }

    private static let redirectAdvice: String =
        "quorum_status accepts a redirect, so the redirect's own body is checked. To check the page that it leads to, "
        + "set quorum_follow_redirects: true"

    private func checksARedirect(_ target: Target) -> Bool {
        let checks: [Target.Check] = target.labels.compactMap(\.check)
        guard checks.contains(where: [Target.Check.body, .forbiddenBody, .json].contains), !checks.contains(.followsRedirects) else {
            return false
        }
        return target.builtInModule == Target.Probe.http.label
            && TargetChecks(target.labels.filter { $0.check == .status }).statuses?.hasRedirect == true
    }

    /// A message for each of the target's labels that cannot work with its module, if that module comes from the module file.
    private func misfits(of target: Target) -> [String] {
        guard target.builtInModule == nil else { return [] }
        return target.labels.filter { $0.name == WarningSetting.fallback.rawValue }.map {
            "the label \($0.name) has no effect, because only built-in modules try another address"
        }
    }

    /// One line for each distinct cause, up to `maximumLines`. Each line names the first target with that cause.
    private static func lines(_ causes: [(name: String, text: String)]) -> [String] {
        let all: [String] = Dictionary(grouping: causes, by: \.text).map { text, some in
            "\(some[0].name.quoted)\(some.count > 1 ? " and \(some.count - 1) more" : ""): \(text)"
        }
        return Array(all.sorted().prefix(maximumLines))
    }
}
