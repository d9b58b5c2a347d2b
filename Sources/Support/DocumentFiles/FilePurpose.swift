/// What a user's file is for, judged by its content. Errors use it to name the right flag for a file that was given to another one.
public enum FilePurpose: Sendable {
    case targets, modules, maintenance

    /// Returns nil for any other content, such as a node's configuration.
    public init?(_ root: DocumentNode) {
        func has(_ key: String, _ node: DocumentNode) -> Bool {
            if case .map(let entries) = node.content { entries.contains { $0.key == key } } else { false }
        }
        if root.elements.contains(where: { has("targets", $0) }) {
            self = .targets
        } else if has("modules", root) {
            self = .modules
        } else if has("windows", root) {
            self = .maintenance
        } else {
            return nil
        }
    }

    public var flag: String {
        switch self {
        case .targets: "--watch.file"
        case .modules: "--probe.config-file"
        case .maintenance: "--maintenance.file"
        }
    }

    /// The error for such a file in the place of another.
    public var advice: String {
        let noun: String =
            switch self {
            case .targets: "a list of targets"
            case .modules: "probe modules"
            case .maintenance: "maintenance windows"
            }
        return "the file holds \(noun); give it to \(flag)"
    }
}
