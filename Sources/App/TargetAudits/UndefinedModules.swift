package import ClusterHealth
import DocumentFiles
package import ProbeKinds
import WatchList

/// The targets of a list whose module is neither in the module file nor built in.
///
/// An edit that gives a target such a module is refused, because the target would not be probed. The files and `watch apply` both ask here.
package struct UndefinedModules: Sendable {
    private let targets: [Target]
    private let definedNames: [String]

    private static let maximumRefusals: Int = 20

    package init(in list: TargetList, modules: ModuleSet) {
        definedNames = modules.definedNames ?? []
        // Without a module file, the reader of a list refuses each unknown name itself.
        targets = modules.digest == nil ? [] : list.targets.filter { $0.builtInModule == nil && modules.probers[$0.module] == nil }
    }

    package var isEmpty: Bool { targets.isEmpty }

    /// One reason for each undefined module that the list would give to a further target.
    ///
    /// A target that has its module already is no reason, so a module that was removed blocks no other edit. There is none either while the
    /// cluster has no listed targets, because a refusal would leave all the other targets unmonitored too.
    package func refusals(replacing targetSet: TargetSet) -> [(module: String, reason: String)] {
        guard !targets.isEmpty, case let active = targetSet.listedTargets, !active.isEmpty else { return [] }
        let known: Set<[String]> = Set(active.map { [$0.module, $0.address] })
        let further: [String: [Target]] = Dictionary(grouping: targets.filter { !known.contains([$0.module, $0.address]) }, by: \.module)
        return further.sorted { $0.key < $1.key }.prefix(Self.maximumRefusals).map { module, some in
            let names: String = some[0].name.quoted + (some.count > 1 ? " and \(some.count - 1) more" : "")
            let others: [String] = definedNames + BuiltInModule.allNames.filter { $0 != module }
            return (module, "\(names): module \(module.quoted) is not in the module file\(NearestName.suggestion(module, among: others))")
        }
    }
}
