public import ClusterHealth

/// Decides whether a module's name in a target file means a module of the module file or a built-in one.
public struct ListModules: Hashable, Sendable {
    public let hasFile: Bool
    /// The names of the built-in modules that the module file does not redefine.
    let remaining: Set<String>

    /// Treats every module as built in, for a node without a module file.
    public static let builtIn: ListModules = ListModules(definedInFile: nil)
    /// Treats every module as defined in the module file. Use this if the file's module names are unknown.
    public static let allInFile: ListModules = ListModules(hasFile: true, remaining: [])

    /// Works out which built-in modules the module file leaves available.
    ///
    /// - Parameter definedInFile: the names in the module file, or nil without a file. Include the modules that cannot be used, because a
    ///   weaker built-in probe would hide a failure.
    public init(definedInFile: [String]?) {
        self.init(hasFile: definedInFile != nil, remaining: definedInFile.map(BuiltInModule.exactNames.subtracting) ?? [])
    }

    /// Works out from a list what is known about the modules, for an export without a running node. A built-in module counts as available
    /// only if a target's published label `module` has selected it.
    public init(evidentFrom targets: [Target]) {
        let selected: [String] = targets.filter(\.hasBuiltInModule).compactMap { target in
            target.label("module").flatMap { BuiltInModule(named: $0)?.name == target.probedModule ? $0 : nil }
        }
        self.init(hasFile: true, remaining: Set(selected).subtracting(targets.map(\.module)))
    }

    private init(hasFile: Bool, remaining: Set<String>) {
        self.hasFile = hasFile
        self.remaining = remaining
    }

    /// Whether the name of a built-in module means the built-in one, and not a module of the file.
    public func isBuiltIn(_ name: String) -> Bool { !hasFile || remaining.contains(name) }
}
