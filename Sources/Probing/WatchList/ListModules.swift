/// Decides whether a module's name in a target file means a module of the module file or a built-in one.
public struct ListModules: Hashable, Sendable {
    public let hasFile: Bool
    /// The built-in modules that stay beside the file.
    let remaining: Set<String>

    /// Without a module file.
    public static let builtIn: ListModules = ListModules(definedInFile: nil)
    /// For a file whose names are not known. Version 0.3 read every list beside a module file so.
    public static let allInFile: ListModules = ListModules(hasFile: true, remaining: [])

    /// - Parameter definedInFile: also the modules that cannot be used, because a weaker probe would hide a failure. Nil without a file.
    public init(definedInFile: [String]?) {
        self.init(hasFile: definedInFile != nil, remaining: definedInFile.map(BuiltInModule.exactNames.subtracting) ?? [])
    }

    private init(hasFile: Bool, remaining: Set<String>) { (self.hasFile, self.remaining) = (hasFile, remaining) }

    /// Whether a name that a built-in module has means that one.
    public func isBuiltIn(_ name: String) -> Bool { !hasFile || remaining.contains(name) }
}
