import Addresses
import ClusterHealth
import Diagnostics
import DocumentFiles

/// How to write one target in a target file: its entry under `targets`, and its group's labels.
///
/// The initialiser tries candidates, simplest first, until `GroupSettings` parses one back into the same target. That avoids a second copy
/// of the parsing rules.
struct TargetSpelling {
    let text: String
    let labels: [Target.Label]
    private(set) var isExact: Bool = true

    private typealias Address = (text: String, labels: [Target.Label])

    /// - Parameter entry: the text to try first.
    init(of stored: Target, modules: ListModules, preferring entry: String? = nil) {
        var target: Target = stored
        // A name that is only the masked address needs no label `member`, because the reader masks the address again.
        let mayBeGenerated: Bool = MaskedName.hasMask(stored.name) && !stored.labels.contains(Target.unmaskedName)
        let rules: [Redaction.Rule] = mayBeGenerated ? [.address, .former] : []
        if rules.contains(where: { MaskedName(stored.address, followedBy: stored.variantSuffix, rule: $0)?.text() == stored.name }) {
            target.name = stored.address + stored.variantSuffix
        }
        let isBuiltIn: Bool = target.hasBuiltInModule
        let context: ListContext = ListContext(modules: isBuiltIn ? modules : .allInFile, defaultModule: nil)
        let module: String = (isBuiltIn && !modules.isBuiltIn(target.probedModule) ? Target.builtInPrefix : "") + target.probedModule
        let common: [Target.Label] = Self.labels(of: target)
        let selectors: [[Target.Label]] = Self.selectors(module, beside: common, context)
        func spellings(_ address: Address) -> [TargetSpelling] {
            selectors.map { TargetSpelling(text: address.text, labels: $0 + address.labels + common) }
        }
        let wanted: Target = target.withoutUnmaskedName
        func fits(_ spelling: TargetSpelling) -> Bool { spelling.read(context)?.withoutUnmaskedName == wanted }
        var likely: [Address] = [Self.likeliestAddress(of: target)]
        if let entry { likely.insert((entry, entry == target.name ? [] : [Target.Label(name: "member", value: target.name)]), at: 0) }
        if let exact = likely.flatMap(spellings).first(where: fits) {
            self = exact
            return
        }
        let all: [TargetSpelling] = Self.addresses(of: target).flatMap(spellings)
        if let exact = all.first(where: fits) {
            self = exact
        } else {
            self = all.first { $0.read(context)?.address == target.address && $0.read(context)?.name == target.name } ?? all[all.count - 1]
            isExact = false
        }
    }

    /// The spelling with the entry that the user has written. Nil if the label `member`, which is published, would get the entry's secret.
    init?(of stored: Target, writtenAs entry: String, modules: ListModules) {
        var target: Target = stored
        if MaskedName.isForm(stored.name, of: entry) { target.name = entry }
        self.init(of: target, modules: modules, preferring: entry)
        guard isExact, text == entry, !labels.contains(where: { $0.name == "member" && $0.value != stored.name }) else { return nil }
    }

    private init(text: String, labels: [Target.Label]) {
        self.text = text
        self.labels = labels
    }

    /// The sets of labels that could select the module. A `module` label that the target publishes may already select it.
    private static func selectors(_ module: String, beside labels: [Target.Label], _ context: ListContext) -> [[Target.Label]] {
        let parameter: [Target.Label] = [Target.Label(name: "__param_module", value: module)]
        guard let own = labels.first(where: { $0.name == "module" }) else {
            return [[Target.Label(name: "module", value: module)], parameter]
        }
        return context.modules.hasFile || BuiltInModule(named: own.value) != nil ? [[], parameter] : [parameter]
    }

    /// The first of `addresses` that can fit. A name that is not the address's host, such as `shop` for `https://www.example/`, needs the
    /// label `member`. A name with a port, an escape or an international host is left to the parser.
    private static func likeliestAddress(of target: Target) -> Address {
        func host(_ bytes: some Collection<UInt8>) -> [UInt8] {
            bytes.prefix { $0 != .colon && $0 != .slash && $0 != .questionMark && $0 != .numberSign }.map { $0 | 0x20 }
        }
        let isSimple: Bool = target.name.utf8.allSatisfy { $0 < 0x80 && $0 != .colon && $0 != .percent && $0 != UInt8(ascii: "@") }
        let hasScheme: Bool = target.module.isEmpty && target.probe == .http
        let address: Substring.UTF8View = target.address[...].utf8
        let rest: Substring.UTF8View = hasScheme ? address.drop { $0 != .slash }.dropFirst(2) : address
        let needsMember: Bool = isSimple && !target.name.hasPrefix("[") && host(target.name.utf8) != host(rest)
        if needsMember { return (target.address, [Target.Label(name: "member", value: target.name)]) }
        let suffix: String = target.variantSuffix
        return (!suffix.isEmpty && target.name.hasSuffix(suffix) ? String(target.name.dropLast(suffix.count)) : target.name, [])
    }

    private static func addresses(of target: Target) -> [Address] {
        let member: [Target.Label] = [Target.Label(name: "member", value: target.name)]
        guard target.module.isEmpty, target.probe == .http, let mark = target.address.utf8.firstRange(of: "://".utf8) else {
            return [(target.name, []), (target.address, member)]
        }
        // Also try writing the path as `__metrics_path__`. The parser percent-encodes the path of a URL, but leaves that label unchanged.
        let rest: Substring.UTF8View = target.address.utf8[mark.upperBound...]
        let host: Substring.UTF8View = rest.prefix { $0 != UInt8(ascii: "/") }
        let parts: [Target.Label] = [
            Target.Label(name: "__scheme__", value: String(decoding: target.address.utf8[..<mark.lowerBound], as: UTF8.self)),
            Target.Label(name: "__metrics_path__", value: String(decoding: rest[host.endIndex...], as: UTF8.self)),
        ]
        return [
            (target.name, []), (target.name, parts), (target.address, member),
            (String(decoding: host, as: UTF8.self).replacing("%25", with: "%"), member + parts),
        ]
    }

    private static func labels(of target: Target) -> [Target.Label] {
        // Write a published label `__x` as `-_x`, because the parser drops names that begin with `__`, but turns a dash into an underscore.
        // Omit a label that the target ignores, and for which a file would be refused.
        func namesAnotherProbe(_ label: Target.Label) -> Bool {
            guard label.name == "module", target.hasBuiltInModule else { return false }
            return (BuiltInModule(named: label.value) ?? BuiltInModule(prefixed: label.value)).map { $0.name != target.probedModule }
                ?? false
        }
        var labels: [Target.Label] = target.labels.filter {
            SettingLabel.error(in: $0, among: target.labels) == nil && !namesAnotherProbe($0)
        }.map {
            Target.Label(name: $0.name.hasPrefix("__") ? "-" + $0.name.dropFirst() : $0.name, value: $0.value)
        }
        if !target.hostname.isEmpty { labels.append(Target.Label(name: "__param_hostname", value: target.hostname)) }
        for (name, value) in zip(GroupProbe.timingLabels, [target.intervalMilliseconds, target.timeoutMilliseconds]) where value > 0 {
            labels.append(Target.Label(name: name, value: DurationText.format(.milliseconds(value))))
        }
        return labels
    }

    /// The target that this spelling gives when it is read; nil if a file with this spelling would be refused.
    private func read(_ context: ListContext) -> Target? {
        var notes: FileNotes = FileNotes(path: "")
        let texts: [LabelText] = labels.map { LabelText(name: $0.name, text: $0.value, place: .start) }
        let settings: GroupSettings = GroupSettings(texts: texts, context, notes: &notes)
        guard notes.errors.isEmpty, case .success(let target) = Result(catching: { try settings.target(text) }) else { return nil }
        return target
    }
}
