import Addresses
import ClusterHealth
import Diagnostics
import DocumentFiles
import WatchList

/// Turns Prometheus's targets into ours. The result does not depend on their order.
struct TargetCollector {
    private let settings: ImportSettings
    private let sharesLoopback: Bool
    private var targets: [Key: Target] = [:]
    /// The entries that have the probe of one of `targets`, but other labels `team` or `severity`, by their `ownerSuffix`.
    private var ofOtherOwners: [Key: [String: Target]] = [:]
    private var otherOwnersCount: Int = 0
    private let ownEndpoints: Set<Endpoint>
    /// A digest of each exporter's jobs and targets. Replicas of an exporter have the same digest.
    private var exporters: [Endpoint: Int] = [:]
    /// What this poll would newly import from exporters outside this cluster. `target` is true if there is any new target, and `job` if
    /// such a target also belongs to a new job.
    private var othersHaveNew = (target: false, job: false)
    /// The number of targets that each warning applies to, by the warning's text.
    private var remarks: [String: Int] = [:]
    /// The warnings in `remarks` that report a loss: a target or label that the user wants, but that is not imported.
    private var losses: Set<String> = []
    /// The scrape pools with at least one imported target. A target that several pools share counts for each of them.
    private(set) var importedPools: Set<String> = []

    /// Identifies a target. The name is not enough, because addresses that differ only in a secret may have the same name at first.
    private struct Key: Hashable {
        let name: String
        /// The address as Prometheus has it, if it holds a secret. `Target.address` may have gained a scheme.
        var secretAddress: String?
    }

    private struct Omission: Error {
        let cause: String
        var wasAskedFor: Bool = true
    }

    private static let maximumWarnings = 100
    private static let maximumExporters = 1_000
    private static let fullCause: String = "a further target for its team or severity would exceed \(TargetList.maximumTargets) targets"
    private static let advice = "choose jobs with --watch.prometheus-job"

    init(_ settings: ImportSettings) {
        self.settings = settings
        sharesLoopback = settings.sharesLoopback
        ownEndpoints = Set(settings.ownEndpoints)
    }

    var warnings: [String] { Self.lines(remarks) }

    /// The warnings about targets and labels that are not imported, and the number of these targets.
    var ignored: (lines: [String], count: Int) {
        let lost: [String: Int] = remarks.filter { losses.contains($0.key) }
        return (Self.lines(lost), lost.values.reduce(0, +))
    }

    private static func lines(_ remarks: [String: Int]) -> [String] { remarks.map { "\($0) (\($1) target\($1 == 1 ? "" : "s"))" }.sorted() }

    /// Proposes the targets' names, and completes the warnings. Call it once, after the last `add`. `ImportRule` keeps the names of the
    /// entries that are imported already.
    mutating func finish() -> SourcePoll.Result {
        // The poll can fail if the jobs use several exporters and the user has not chosen among them. This cluster's nodes count as one
        // exporter. Only new targets cause the failure, so imported jobs can be moved to the cluster one at a time.
        let replicas: [Int: String] = Dictionary(
            exporters.filter { !ownEndpoints.contains($0.key) }.map { ($1, $0.description.quoted) }, uniquingKeysWith: min)
        let others = replicas.values.sorted()
        let all = others + (ownEndpoints.isDisjoint(with: exporters.keys) ? [] : ["these nodes"])
        if settings.jobs == nil, settings.pools.isEmpty, all.count > 1, others.count > 1 ? othersHaveNew.target : othersHaveNew.job {
            return .failed("its jobs use \(all.count) exporters, such as \(all[0]) and \(all[1]); \(Self.advice)")
        }
        if targets.isEmpty, let first = warnings.first { return .failed("it lists no targets to import: \(first)") }
        var listed: [Target] = []
        var room: Int = TargetList.maximumTargets - targets.count
        for (key, first) in namedTargets.sorted(by: { $0.target.name < $1.target.name }) {
            let further: [Target] = furtherTargets(beside: first, key, atMost: room)
            room -= further.count
            listed += [first] + further
        }
        return .listed(TargetList(listed))
    }

    /// Imports one of Prometheus's targets if the settings select it. Records a warning if a selected target must be skipped.
    ///
    /// - Throws: if there are too many targets to import.
    mutating func add(_ active: ActiveTarget) throws(ListProblem) {
        guard settings.jobs?.chooses(active) ?? (active.hasProbePath && active.parameters["target"] != nil) else { return }
        do throws(Omission) {
            var target = try probe(of: active)
            if exporters.count < Self.maximumExporters {
                exporters[active.endpoint.canonical, default: 0] &+= [active.pool, target.name].hashValue
            }
            guard sharesLoopback || !Endpoint(target.address).isLoopback else {
                throw Omission(cause: "a loopback address would be another machine for the nodes")
            }
            target.source = FittedLabels.cut(active.pool, to: PublishedLabels.maximumNameBytes)
            let knownName: String = knownName(of: target.name, written: active.parameters["target"])
            target.labels = labels(of: active, target, knownAs: knownName)
            if !settings.isImported(knownName), !ownEndpoints.contains(active.endpoint.canonical) {
                othersHaveNew = (true, othersHaveNew.job || !settings.knownJobs.contains(active.pool))
            }
            importedPools.insert(active.pool)
            let written: String = active.parameters["target"] ?? target.address
            // While the labels `team` and `severity` are not known, the job's further targets stay as they are.
            let isPending: Bool = active.parameters["target"] != nil && settings.relabelling.job(active.configuredJob).isPending
            let further: [Target] = isPending ? settings.knownFurtherTargets[target.name]?.filter { $0.source == target.source } ?? [] : []
            if further.isEmpty || settings.knownSources[target.name] == target.source { keep(target, written: written) }
            for var known in further {
                known.name = target.name
                keep(known, written: written)
            }
            if active.hasProbePath, active.intervalMilliseconds == 0 {
                remark("in job \(active.pool.quoted), --watch.interval applies, because the server does not tell the scrape interval")
            }
        } catch {
            omit(active.pool, error.cause, isLoss: error.wasAskedFor)
        }
        guard targets.count <= TargetList.maximumTargets else {
            throw ListProblem(text: "it has more than \(TargetList.maximumTargets) targets to import; \(Self.advice)")
        }
    }

    private func probe(of active: ActiveTarget) throws(Omission) -> Target {
        guard let address = active.parameters["target"] else {
            return try Self.checked { () throws(AddressError) in try BuiltInModule.tcp.target(active.endpoint.description) }
        }
        guard active.hasProbePath else { throw Omission(cause: "a connection to its exporter would say nothing about the target") }
        if let sign = active.signOfOtherExporter {
            throw Omission(
                cause: "\(sign) belongs to another exporter; if it is a blackbox job, give it the parameter module",
                wasAskedFor: settings.jobs != nil)
        }
        let module = active.parameters["module"] ?? "http_2xx"
        let hostname = active.parameters["hostname"] ?? ""
        var target: Target
        var named = Target(name: masked(address), address: address)
        named.hostname = hostname
        let name = named.name(qualifiedBy: module)
        let allowsBuiltIn = settings.modules == nil && hostname.isEmpty && !settings.knownModules.contains(module)
        // The target of a blackbox_exporter's DNS module is a name server. `dns_lookup` would only look up that server's name.
        if allowsBuiltIn, module != Target.dnsLookup, let builtIn = BuiltInModule(named: module) {
            target = try Self.checked { () throws(AddressError) in try builtIn.target(address) }
        } else if settings.modules?.contains(module) == true || settings.isImported(knownName(of: name, written: address)) {
            // Keep an already imported target even if its module is missing here. Otherwise one node's outdated module file would remove
            // targets and resolve their alerts.
            target = try Self.checked { () throws(AddressError) in try Target(address: address, module: module, hostname: hostname) }
        } else {
            throw Omission(cause: "the module \(module.quoted) is not in --probe.config-file")
        }
        target.name = name
        target.intervalMilliseconds = active.intervalMilliseconds
        target.timeoutMilliseconds = active.timeoutMilliseconds
        return target
    }

    private static func checked(_ make: () throws(AddressError) -> Target) throws(Omission) -> Target {
        do { return try make() } catch { throw Omission(cause: "the address \(error.found)") }
    }

    private func masked(_ address: String, bits: Int = 16) -> String {
        MaskedName(address: address, rule: .address)?.text(bits: bits) ?? address
    }

    /// The name under which a target is imported already. It differs from `name` if version 2.0 has imported and stored the target.
    private func knownName(of name: String, written address: String?) -> String {
        guard let address, !settings.isImported(name), Redaction.address(address) != address else { return name }
        let other: String = MaskedName(address: address, rule: .former)?.text() ?? address
        return other + name.dropFirst(masked(address).count)
    }

    /// The targets with unique names. If two masked addresses have the same checksum, one gets a longer checksum. A target that is imported
    /// already keeps its name.
    private var namedTargets: [(key: Key, target: Target)] {
        var named: [(key: Key, target: Target)] = targets.filter { $0.key.secretAddress == nil }.map { ($0.key, $0.value) }
        let unnamed = targets.compactMap { key, target in
            key.secretAddress.map { written in
                let rest = target.name.dropFirst(masked(written).count)
                return (key: key, target: target, names: MaskedName.widths.lazy.map { [self] in masked(written, bits: $0) + rest })
            }
        }
        let known = Set(settings.knownAddresses.values)
        var taken: Set<String> = []
        func rank(_ one: Target) -> (Int, String) { (known.contains(one.address) ? 0 : 1, one.address) }
        for (key, var target, names) in unnamed.sorted(by: { rank($0.target) < rank($1.target) }) {
            let own = known.contains(target.address) ? names.first { settings.address(named: $0) == target.address } : nil
            target.name = own ?? names.first { !taken.contains($0) } ?? target.name
            taken.insert(target.name)
            named.append((key, target))
        }
        return named
    }

    private mutating func labels(of active: ActiveTarget, _ target: Target, knownAs name: String) -> [Target.Label] {
        func masking(_ label: Target.Label) -> String {
            guard !SettingLabel.isMistypedSecret(label) else { return Redaction.mask }
            guard label.name != Dependencies.label else { return label.value.published }
            guard !SettingLabel.isMistypedCheck(label) else { return Redaction.check(label.value) }
            // A maintenance window may select the value that version 2.0 has stored. So a value that loses more than it did then gets a
            // checksum of the former value, by which `TargetSelector` still recognises it.
            let rule: Redaction.Rule = target.rule(for: label, written: active.parameters["target"] ?? "")
            let former: String = Redaction.Rule.former.masking(label.value)
            return MaskedName(former, rule: rule)?.text() ?? rule.masking(label.value)
        }
        var all: [String: String] = active.labels
        if active.parameters["target"] != nil {
            let job: MetricRelabelling.Job = settings.relabelling.job(active.configuredJob)
            if let doubt = job.doubt { remark("in job \(active.pool.quoted), \(doubt)") }
            if job.isPending, let last = settings.knownLabels[name] {
                // Version 2.0 has also stored the labels that an import may not have.
                guard last.allSatisfy({ $0.check?.isImportable != false }) else {
                    return FittedLabels(Dictionary(last.map { ($0.name, $0.value) }) { first, _ in first }, masking: masking).labels
                }
                return last.map { $0.check == nil ? Target.Label(name: $0.name, value: masking($0)) : $0 }
            }
            all = active.probeLabels(after: job.rules)
        }
        let fitted: FittedLabels = FittedLabels(all, masking: masking)
        for loss in fitted.losses + fitted.labels.compactMap(SettingLabel.complaint) {
            remark("in job \(active.pool.quoted), \(loss)", isLoss: true)
        }
        for advice in fitted.labels.compactMap(SettingLabel.advice) { remark("in job \(active.pool.quoted), \(advice)") }
        return fitted.labels
    }

    /// Stores a target. If several jobs have the same probe and owner, the target that `ranks` first stays.
    private mutating func keep(_ target: Target, written address: String) {
        let key: Key = Key(
            name: target.name, secretAddress: target.name.hasPrefix(address) || Redaction.address(address) == address ? nil : address)
        guard let other = targets.updateValue(target, forKey: key), other != target else { return }
        let (first, second) = Self.ranks(other, before: target) ? (other, target) : (target, other)
        targets[key] = first
        let suffix: String = second.ownerSuffix
        guard suffix != first.ownerSuffix else { return leaveOut(second, for: first) }
        if let rival = ofOtherOwners[key]?[suffix] {
            guard rival != second else { return }
            let (kept, lost) = Self.ranks(rival, before: second) ? (rival, second) : (second, rival)
            ofOtherOwners[key]?[suffix] = kept
            leaveOut(lost, for: kept)
        } else if otherOwnersCount < TargetList.maximumTargets {
            ofOtherOwners[key, default: [:]][suffix] = second
            otherOwnersCount += 1
        } else {
            omit(second.source, Self.fullCause, isLoss: true)
        }
    }

    /// The shortest interval wins. In a tie, the first job by name wins.
    private static func ranks(_ one: Target, before other: Target) -> Bool {
        func rank(_ one: Target) -> (UInt32, String, String, UInt32, String) {
            let labels = one.labels.map { "\($0.name)=\($0.value)" }.joined(separator: "\n")
            return (one.intervalMilliseconds, one.source, labels, one.timeoutMilliseconds, one.address)
        }
        return rank(one) < rank(other)
    }

    /// The targets with the probe of `first` that `OwnerIndex` keeps apart from it, sorted by rank.
    private mutating func furtherTargets(beside first: Target, _ key: Key, atMost room: Int) -> [Target] {
        guard let entries = ofOtherOwners[key] else { return [] }
        var owners: OwnerIndex = OwnerIndex()
        owners.add(first, listedAs: first.name)
        var further: [String: Target] = [:]
        for var entry in entries.values.sorted(by: Self.ranks) {
            if let covering = owners.target(covering: entry, listedAs: first.name) {
                leaveOut(entry, for: further[covering] ?? first)
            } else if further.count < room {
                entry.name = first.name + entry.ownerSuffix
                further[entry.name] = entry
                owners.add(entry, listedAs: first.name)
            } else {
                omit(entry.source, Self.fullCause, isLoss: true)
            }
        }
        return further.values.sorted(by: Self.ranks)
    }

    private mutating func leaveOut(_ entry: Target, for kept: Target) {
        omit(entry.source, "the same probe is imported already", isLoss: !entry.checkLabels.allSatisfy(kept.labels.contains))
    }

    private mutating func omit(_ job: String, _ cause: String, isLoss: Bool) {
        remark("skipped in job \(job.quoted), because \(cause)", isLoss: isLoss)
    }

    private mutating func remark(_ words: String, isLoss: Bool = false) {
        guard (isLoss ? losses.count : remarks.count) < Self.maximumWarnings || remarks[words] != nil else { return }
        remarks[words, default: 0] += 1
        if isLoss { losses.insert(words) }
    }
}
