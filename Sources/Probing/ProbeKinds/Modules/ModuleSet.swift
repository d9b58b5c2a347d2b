public import ClusterHealth
public import Diagnostics
import DocumentFiles
public import ProbeOptions
import RaftCore

/// The modules of a `blackbox.yml`, and the built-in ones.
///
///     let modules = try ModuleSet(OptionFile(path: "blackbox.yml"))
///     let kind = try modules.module(for: target).get().kind
public struct ModuleSet: Sendable {
    /// Maps the name of each module in the file to its `prober`, such as `http`. Unusable modules are included.
    public private(set) var probers: [String: String] = [:]
    public private(set) var remarks: [Remark] = []
    /// A digest of the modules. It is the same for files that differ only in layout, order and secrets. Nil without a file.
    public private(set) var digest: UInt64?
    private var modules: [String: Result<ProbeModule, ModuleUnavailable>] = [:]

    /// Only the built-in modules, for a node without a module file.
    public static let builtIn = ModuleSet()

    static let unknownProber = "unknown"
    private static let maximumErrors = 20

    private init() {}

    /// Reads the module file and the files that it refers to. This blocks on the disk.
    ///
    /// - Parameter text: stands in for the file's content, if given.
    /// - Throws: the first error of each module, up to `maximumErrors`.
    public init(_ file: OptionFile, text: String? = nil) throws(ModuleFileErrors) {
        let all = try Self.definitions(in: file, text: text)
        var errors: [Remark] = []
        var checksum = WordChecksum(purpose: 0x6d6f_6475_6c65)
        for name in all.keys where errors.count < Self.maximumErrors {
            do throws(OptionError) {
                let definition = try ModuleDefinition(all.section(name))
                for text in [name] + definition.settings { checksum.add(Array(text.utf8)) }
                probers[name] = definition.prober
                modules[name] = definition.module.mapError { obstacle in
                    let reason = "module \(name.quoted) cannot be used: \(obstacle.reason)"
                    file.warn(OptionError(location: obstacle.location, reason: reason + ". Its targets are unknown"))
                    return ModuleUnavailable(isDefined: true, description: reason, isLocal: obstacle.isLocal)
                }
            } catch {
                if !errors.contains(error.remark) { errors.append(error.remark) }
            }
        }
        guard errors.isEmpty else { throw ModuleFileErrors(remarks: errors) }
        remarks = file.remarks
        digest = checksum.value
    }

    /// The names of all modules in the file, ascending; nil without a file.
    public var definedNames: [String]? { digest == nil ? nil : probers.keys.sorted() }

    /// Looks up the target's module, without the checks from its labels, which `TargetModules` adds. A missing module is never replaced by
    /// another, because a weaker probe would hide a failure.
    public func module(for target: Target) -> Result<ProbeModule, ModuleUnavailable> {
        if let name = target.builtInModule {
            if let module = KindTable.builtIn[name] { return .success(module) }
            return .failure(ModuleUnavailable(isDefined: false, description: "module \(name.quoted) is not built into this version"))
        }
        if let module = modules[target.module] { return module }
        let place = digest == nil ? "defined, because --probe.config-file is not set" : "in the module file"
        return .failure(ModuleUnavailable(isDefined: false, description: "module \(target.module.quoted) is not \(place)"))
    }

    /// The kind of a target's probe, such as `dns`; `unknown` when its module is missing.
    public func prober(of target: Target) -> String {
        target.builtInModule.flatMap { KindTable.builtIn[$0]?.prober } ?? probers[target.module] ?? Self.unknownProber
    }

    private static func definitions(in file: OptionFile, text: String?) throws(ModuleFileErrors) -> OptionSection {
        do throws(OptionError) {
            let root = try file.root(text: text)
            // Refuse an empty file, because it may be half written.
            guard root.has("modules") || !root.keys.isEmpty else { throw root.error("modules", "is missing; for none, write modules: {}") }
            try root.rejectUnknownKeys()
            return try root.section("modules")
        } catch {
            throw ModuleFileErrors(remarks: [error.remark])
        }
    }
}

/// Why a module file is refused.
public struct ModuleFileErrors: Error, Equatable, Sendable, CustomStringConvertible {
    /// At least one error. Each names the file, and the line if there is one.
    public let remarks: [Remark]

    public var lines: [String] { remarks.map(\.description) }
    public var description: String { lines.joined(separator: "; ") }
}

extension Target {
    /// The name of the target's built-in module, such as `tcp` or `ssh_banner`; nil if the target needs the module file.
    public var builtInModule: String? {
        if module.isEmpty { return probe.label }
        return module.hasPrefix(Target.builtInPrefix) ? String(module.dropFirst(Target.builtInPrefix.count)) : nil
    }
}
