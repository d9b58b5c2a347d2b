import DocumentFiles

/// The files that one value of `--watch.file` names: `PATTERN`, or `MODULE=PATTERN`.
struct FileSelection {
    /// Ascending.
    let paths: [String]
    /// For the groups that name none.
    let module: String?
    /// The value without `MODULE=`.
    let pattern: String

    /// Waits for the disk. A path may have `=` in it, so files that match the whole value come first.
    init(_ value: String) {
        let whole = FilePattern.matches(value)
        let name = value.prefix { $0 != "=" && $0 != "/" }
        guard whole.isEmpty, !name.isEmpty, value[name.endIndex...].hasPrefix("=") else {
            (paths, module) = (whole, nil)
            pattern = value
            return
        }
        pattern = String(value[name.endIndex...].dropFirst())
        (paths, module) = (FilePattern.matches(pattern), String(name))
    }
}
