extension SetupReader {
    /// Warnings about entries that are valid, but unlikely to notify anybody.
    func doubts(about document: YAMLValue) -> [String] {
        let owners: [YAMLValue] = document["owners"]?.items ?? []
        let lists: [YAMLValue.Entry] = document.entries.filter { $0.key == "warnings" } + owners.flatMap(\.entries)
        let blanks: [String] = lists.filter { $0.value.isEmpty && !$0.value.isList }.map {
            "\(path):\($0.value.line): \($0.key) is left empty, so nobody is told. If you mean that, write \($0.key): []"
        }
        let parts: [YAMLValue] = ["notify", "warnings", "owners", "heartbeat", "alertmanager"].compactMap { document[$0] }
        let files: [String] = secrets.contents.filter { !Self.variables(in: $0.value).isEmpty }.keys.sorted()
        let places: [String] = Set(parts.flatMap(Self.variables)).sorted().map { "\(path):\($0)" } + files.map(secrets.directory.shown)
        let variables: [String] = places.map {
            "\($0): a value looks like a variable, which neither init nor Alertmanager expands. Write the value itself into a secret file."
        }
        return (blanks + variables).map { "Warning: " + $0 }
    }

    /// The lines with `${NAME}`, `$(NAME)`, `${{ secrets.NAME }}` or `$NAME`.
    private static func variables(in value: YAMLValue) -> [Int] {
        guard let text = value.text else { return (value.isMap ? value.entries.map(\.value) : value.items).flatMap(variables) }
        // Alertmanager's templates have variables of their own.
        guard text.contains("$"), !text.contains("{{") || text.contains(/\$\{\{\s*(?:secrets|env|vars)\./) else { return [] }
        return text.contains(/\$[{(][{A-Za-z_]|(?:^|[\/=: ])\$[A-Z][A-Z0-9_]+(?:$|[\/&@])/) ? [value.line] : []
    }
}
