import Diagnostics
import DocumentFiles

/// An environment variable that looks like a misspelt option.
///
/// Such a variable is usually only a warning, because other programs set variables that begin with `QUORUM_` too.
struct MisspeltVariable {
    let name: String
    /// The variable of the nearest option, or nil if none is near.
    let meant: String?

    private static let prefix: String = "QUORUM_"

    static func all(in environment: [String: String], options: [OptionDescription]) -> [MisspeltVariable] {
        let known: [String] = options.map(\.variable)
        let stems: [String] = known.map(stem)
        return environment.sorted { $0.key < $1.key }.compactMap { name, value in
            guard name.uppercased().hasPrefix(prefix), !value.isEmpty, !known.contains(name), !isOfService(name, value) else { return nil }
            let own: String = stem(of: name)
            // A name that lacks its last word, such as `QUORUM_WEB_CONFIG`, can be many edits away from the option.
            let completions: [String] = stems.filter { $0.hasPrefix(own + "-") }
            let nearest: String? = NearestName.of(own, among: stems) ?? (completions.count == 1 ? completions.first : nil)
            let meant: String? = nearest.flatMap(stems.firstIndex).map { known[$0] }
            let isInGroupOfOptions: Bool = stems.contains { $0.prefix { $0 != "-" } == own.prefix { $0 != "-" } }
            return meant != nil || isInGroupOfOptions ? MisspeltVariable(name: name, meant: meant) : nil
        }
    }

    var warning: Remark { Remark(.advice, "the variable \(ErrorText.plain(name)) is not an option, and has no effect; \(hint)") }

    /// The error for a variable whose misspelling leaves a protection off.
    func error(so consequence: String) -> Remark {
        Remark(.finding, "the variable \(ErrorText.plain(name)) is not an option, so \(consequence); \(hint)")
    }

    private var hint: String { meant.map { "did you mean \($0)?" } ?? "'quorum-exporter serve --help' lists the options" }

    /// Returns `watch-file` for `QUORUM_WATCH_FILE`. The prefix is dropped because it would make all names look similar.
    private static func stem(of variable: String) -> String {
        String(variable.dropFirst(prefix.count).map { $0 == "_" || $0 == "." ? "-" : $0 }).lowercased()
    }

    /// Whether the variable looks like one that Kubernetes sets. For a Service named `quorum-web`, Kubernetes sets
    /// `QUORUM_WEB_SERVICE_HOST`, `QUORUM_WEB_SERVICE_PORT`, `QUORUM_WEB_PORT` with a value such as `tcp://10.0.0.1:80`, and several like
    /// `QUORUM_WEB_PORT_80_TCP`.
    private static func isOfService(_ name: String, _ value: String) -> Bool {
        let words: [Substring] = name.split(separator: "_")
        let hasServiceWords: Bool = zip(words, words.dropFirst()).contains { (word: Substring, next: Substring) -> Bool in
            word == "SERVICE" && (next == "HOST" || next == "PORT") || word == "PORT" && UInt16(next) != nil
        }
        return hasServiceWords || words.last == "PORT" && ["tcp://", "udp://", "sctp://"].contains(where: value.hasPrefix)
    }
}
