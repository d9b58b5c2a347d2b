import DocumentFiles

/// The files that one value of `--watch.file` names: `PATTERN`, or `MODULE=PATTERN`.
struct FileSelection {
    /// The matching files in ascending order.
    private(set) var paths: [String]
    /// Those of `paths` that are gone, but `MatchedFiles.mayBeUnmounted`.
    private(set) var unmounted: Set<String> = []
    /// The default module, for the groups that name none.
    let module: String?
    /// The value without `MODULE=`.
    let pattern: String

    /// Finds the files, which blocks on the disk. A path may contain `=`, so the whole value is tried as a pattern first.
    init(_ value: String) {
        let whole = FilePattern.matches(value)
        let name = value.prefix { $0 != "=" && $0 != "/" }
        guard whole.isEmpty, !name.isEmpty, value[name.endIndex...].hasPrefix("=") else {
            paths = whole
            module = nil
            pattern = value
            return
        }
        pattern = String(value[name.endIndex...].dropFirst())
        paths = FilePattern.matches(pattern)
        module = String(name)
    }

    /// Adds those of the pattern's former files that may still exist. A search skips a directory that it cannot read or that is not
    /// mounted, and would so remove the targets in it. If the pattern has no file left, `ListMerger.isMissing` reports that instead.
    func keeping(_ former: [String], of matched: MatchedFiles) -> FileSelection {
        guard !paths.isEmpty, former != paths else { return self }
        let found: Set<String> = Set(paths)
        var kept: FileSelection = self
        for path in former where !found.contains(path) {
            if FilePattern.isGone(path) {
                guard matched.mayBeUnmounted(path) else { continue }
                kept.unmounted.insert(path)
            }
            kept.paths.append(path)
        }
        return kept
    }
}
