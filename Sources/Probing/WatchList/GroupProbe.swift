import Addresses
import ClusterHealth
import Diagnostics
import DocumentFiles

/// The settings outside a target file that affect what the file means.
struct ListContext {
    let modules: ListModules
    let defaultModule: String?
}

/// How the targets of a group are probed, by its labels.
struct GroupProbe {
    /// The module's name as written. If it is nil, a URL is probed by HTTP, and any other address by TCP.
    private(set) var module: String?
    /// The value of `__param_target`. It is probed instead of the group's targets, which are then addresses of blackbox_exporter.
    private(set) var replacement: String?
    private var builtIn: BuiltInModule?
    private var hostname = ""
    private var scheme: String?
    private var path = "/"
    private var intervalMilliseconds: UInt32 = 0
    private var timeoutMilliseconds: UInt32 = 0

    static let timingLabels = ["__watch_interval__", "__watch_timeout__"]

    var usesModuleFile: Bool { module != nil && builtIn == nil }

    /// Reads the module, its parameters and the probe's timing from a group's labels.
    ///
    /// - Parameter texts: the group's labels. The label `module` is removed if it is not to be published.
    init(_ texts: inout LabelTexts, _ context: ListContext, notes: inout FileNotes) {
        readModule(&texts, context, &notes)
        if usesModuleFile { readParameters(texts, &notes) } else { readURLParts(texts, &notes) }
        intervalMilliseconds = Self.milliseconds(Self.timingLabels[0], from: TargetSetTiming.range.lowerBound, texts, &notes)
        timeoutMilliseconds = Self.milliseconds(Self.timingLabels[1], from: .milliseconds(10), texts, &notes)
        for label in texts.hidden where label.name.hasPrefix("__watch") && !Self.timingLabels.contains(label.name) {
            let known: String = Self.timingLabels.joined(separator: ", ")
            notes.ignore(label.place, "the label \(label.name.quoted) has no effect; known are \(known)")
        }
    }

    /// The target without labels, named as written.
    func target(_ text: String) throws(AddressError) -> Target {
        var target: Target
        if let builtIn {
            target = try builtIn.target(text, scheme: scheme, path: path)
        } else if let module {
            target = try Target(address: text, module: module, hostname: hostname)
        } else {
            target = try (WrittenTarget(text).isURL ? BuiltInModule.http : .tcp).target(text, scheme: scheme, path: path)
        }
        target.intervalMilliseconds = intervalMilliseconds
        target.timeoutMilliseconds = timeoutMilliseconds
        return target
    }

    private mutating func readModule(_ texts: inout LabelTexts, _ context: ListContext, _ notes: inout FileNotes) {
        // With `__param_target` or `__param_hostname`, take the module from the module file, if there is one. A built-in probe cannot use
        // these labels.
        let needsFile: Bool = context.modules.hasFile && (texts["__param_target"] != nil || texts["__param_hostname"] != nil)
        let modules: ListModules = needsFile ? .allInFile : context.modules
        let label: LabelText? = texts["module"]
        if let parameter = texts["__param_module"] {
            if !select(parameter.text, modules) { notes.refuse(parameter.place, Self.unknown("__param_module", parameter.text)) }
            guard let builtIn, let label, let other = BuiltInModule(named: label.text) ?? BuiltInModule(prefixed: label.text),
                other.name != builtIn.name
            else { return }
            let both: String = "module \(label.text.quoted) and __param_module \(parameter.text.quoted)"
            return notes.refuse(label.place, "\(both) name different probes; allowed: one of these labels")
        }
        if let label {
            let isPublished: Bool = Self.isPublished(label.text)
            if !isPublished { texts.remove("module") }
            if select(label.text, modules) { return }
            // If the file has a default module, the label can be an ordinary one.
            guard isPublished, context.defaultModule != nil else { return notes.refuse(label.place, Self.unknown("module", label.text)) }
            let text: String =
                "module \(label.text.quoted) is no known probe, so it is an ordinary label; probes are: \(BuiltInModule.names)"
            let isMistyped: Bool =
                label.text.utf8.count <= 16
                && BuiltInModule.exactNames.contains { NearestName.edits(from: label.text.lowercased(), to: $0) <= $0.count / 4 }
            if isMistyped { notes.ignore(label.place, text) } else { notes.warn(label.place, text) }
        }
        if let name = context.defaultModule, !select(name, modules) {
            notes.refuse(.start, Self.unknown("the file's default module", name))
        }
    }

    /// Whether the label `module` with this value appears in the metrics. That does not depend on the module file, so that adding a file
    /// changes no series.
    private static func isPublished(_ module: String) -> Bool {
        BuiltInModule(prefixed: module) == nil && !["tcp", "http", "https", "icmp"].contains(module.prefix { $0 != "_" })
    }

    private static func unknown(_ subject: String, _ name: String) -> String {
        "\(subject) \(name.quoted) is no known probe; allowed: \(BuiltInModule.names), or a module of --probe.config-file"
    }

    /// Selects the module of this name. Returns false if the name must be a built-in module, but no such module exists.
    private mutating func select(_ name: String, _ modules: ListModules) -> Bool {
        if let known = BuiltInModule(prefixed: name) {
            builtIn = known
            module = known.name
            return true
        }
        if modules.isBuiltIn(name) {
            guard let known = BuiltInModule(named: name) else { return false }
            builtIn = known
        }
        module = name
        return true
    }

    private mutating func readParameters(_ texts: LabelTexts, _ notes: inout FileNotes) {
        replacement = texts["__param_target"]?.text
        hostname = texts["__param_hostname"]?.text ?? ""
        for (name, usual) in [("__scheme__", "http"), ("__metrics_path__", "/probe")] {
            guard let label = texts[name], label.text != usual else { continue }
            notes.ignore(
                label.place, as: .ineffective, "\(name) has no effect, because a module of the module file gets the target as written")
        }
    }

    private mutating func readURLParts(_ texts: LabelTexts, _ notes: inout FileNotes) {
        if let label = texts["__scheme__"] {
            scheme = label.text.lowercased()
            if scheme != "http", scheme != "https" {
                notes.refuse(label.place, "__scheme__ \(label.text.quoted) is unknown; allowed: http, https")
            }
        }
        if let label = texts["__metrics_path__"] {
            if label.text != "/probe" {
                path = label.text.hasPrefix("/") ? label.text : "/" + label.text
            } else if texts["__param_module"] == nil, builtIn?.probe == .http {
                notes.warn(label.place, "/probe is taken for blackbox_exporter's own path, so / is probed; write a URL to probe /probe")
            }
        }
        for name in ["__param_target", "__param_hostname"] {
            guard let label = texts[name] else { continue }
            notes.refuse(label.place, "\(name) needs a module of --probe.config-file, because a built-in probe would ignore the label")
        }
    }

    /// The duration in the label `name`; 0 if the label is missing.
    private static func milliseconds(_ name: String, from least: Duration, _ texts: LabelTexts, _ notes: inout FileNotes) -> UInt32 {
        guard let label = texts[name] else { return 0 }
        let most = TargetSetTiming.range.upperBound
        guard let duration = DurationText.parse(label.text), (least...most).contains(duration) else {
            let range = "from \(DurationText.format(least)) to \(DurationText.format(most))"
            notes.refuse(label.place, "\(name) \(label.text.quoted) is not usable; allowed: a duration such as 30s, \(range)")
            return 0
        }
        return UInt32((duration / .milliseconds(1)).rounded())
    }
}
