/// The order of the groups in `Sources`, as ARCHITECTURE.md shows it.
struct Layers {
    /// Lowest first. The groups of one layer do not import each other.
    static let order: [[String]] = [["Support"], ["Health"], ["Consensus", "Probing", "Metrics"], ["Configuration"], ["Web"], ["App"]]
    /// It imports nothing, and has the IDs, times and membership in which the view is written.
    static let exception: String = "RaftCore"

    /// The group of each module.
    let groups: [String: String]

    func importsGoDown(_ file: SourceFile) -> [Violation] {
        guard file.isProgram, let own = file.path.split(separator: "/").dropFirst().first.map({ String($0) }) else { return [] }
        guard let height = Self.height(of: own) else { return [Violation(file, "the group \(own) is in no layer")] }
        return file.imports.compactMap { module in
            guard let group = groups[module], group != own, module != Self.exception || height == 0 else { return nil }
            return Self.height(of: group) ?? .max < height ? nil : Violation(file, "\(own) may not import \(module), which is in \(group)")
        }
    }

    private static func height(of group: String) -> Int? { order.firstIndex { $0.contains(group) } }
}
