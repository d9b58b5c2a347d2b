import DocumentFiles

/// The files that one value of `--watch.file` names: `PATTERN`, or `MODULE=PATTERN`.
struct FileSelection {
    /// The matching files in ascending order.
    let paths: [String]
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
}
