import Diagnostics
import Glibc

/// Explains relative paths in a configuration file that name no existing file. Such paths are relative to the working directory, but people
/// expect them to be relative to the configuration's directory, as in Prometheus.
enum MissingFiles {
    /// The keys of the options that name files which the node creates itself.
    private static let outputs: [String] = [OptionTable.adminSocket.description.key, OptionTable.debugRecord.description.key]

    /// The options that name files for the node to read.
    static var inputs: [OptionDescription] {
        OptionTable.all.filter { ["FILE", "PATTERN"].contains($0.placeholder) && !outputs.contains($0.key) }
    }

    static func remarks(in settings: [String: [Located<String>]]) -> [Remark] {
        inputs.flatMap { settings[$0.key] ?? [] }.compactMap(remark)
    }

    /// Splits a value into its path and the optional `MODULE=` prefix that `watch.file` allows.
    static func parts(of value: String) -> (prefix: String, path: String) {
        let module: Substring = value.prefix { $0 != "=" && $0 != "/" }
        let length: Int = value.dropFirst(module.count).hasPrefix("=") ? module.count + 1 : 0
        return (String(value.prefix(length)), String(value.dropFirst(length)))
    }

    private static func remark(about setting: Located<String>) -> Remark? {
        guard case .file(let configuration, _, _) = setting.place, !exists(setting.value) else { return nil }
        let (prefix, path): (String, String) = parts(of: setting.value)
        guard !path.hasPrefix("/"), !exists(path), exists(configuration), let working = absolute("."),
            let directory = absolute(configuration.lastIndex(of: "/").map { String(configuration[...$0]) } ?? ".")
        else { return nil }
        let tried: String = "\(ErrorText.quoted(working + path)) does not exist; a relative path begins at the working directory"
        guard exists(directory + path) else {
            // A pattern may be meant for files that come later.
            return path.contains(where: "*?[".contains) ? nil : setting.place.remark(tried, as: .advice)
        }
        let beside: String = ErrorText.quoted(prefix + directory + path)
        return setting.place.remark("\(tried). For the file beside this configuration, write \(beside)", as: .advice)
    }

    private static func exists(_ pattern: String) -> Bool {
        var found = unsafe glob_t()
        defer { unsafe globfree(&found) }
        // A file that this process merely cannot look at is not missing.
        let isAbsent: Bool = unsafe access(pattern, F_OK) != 0 && errno == ENOENT
        return unsafe !isAbsent || glob(pattern, GLOB_NOSORT, nil, &found) == 0
    }

    /// Returns the directory's resolved absolute path, with a trailing slash.
    private static func absolute(_ directory: String) -> String? {
        guard let resolved = unsafe realpath(directory, nil) else { return nil }
        defer { unsafe free(resolved) }
        let path: String = unsafe String(cString: resolved)
        return path.hasSuffix("/") ? path : path + "/"
    }
}
