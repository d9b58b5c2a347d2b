import Glibc

/// A shell for which `--generate-completion-script` prints completions.
enum Shell: String, CaseIterable {
    case bash, zsh, fish

    private static let flag: String = "--generate-completion-script"

    /// Returns the shell that `--generate-completion-script` names, or nil if the words lack that flag.
    ///
    /// - Parameter loginShell: the path of the shell to use if the flag has no value.
    static func requested(
        by words: ArraySlice<String>, loginShell: String? = unsafe getenv("SHELL").map { unsafe String(cString: $0) }
    ) throws(CommandExit) -> Shell? {
        guard let position = words.lastIndex(where: { DashedWord($0)?.name == flag }) else { return nil }
        let next: String? = words[position...].dropFirst().first.flatMap { DashedWord($0) == nil ? $0 : nil }
        let name: String? = DashedWord(words[position])?.value ?? next ?? loginShell?.split(separator: "/").last.map { String($0) }
        if let shell = name.flatMap(Shell.init) { return shell }
        throw .usage(
            name.map { "There are no completions for the shell '\($0)'" } ?? "No shell is named, and SHELL is not set",
            advice: ["Use \(flag)=<shell> with one of: \(allCases.map(\.rawValue).joined(separator: ", "))"])
    }

    func script(for program: any ParsableCommand.Type) -> String {
        let offers: [Offer] = Offer.all(of: program)
        switch self {
        case .bash: return BashScript.text(program: program.name, offers)
        case .zsh: return ZshScript.text(program: program.name, offers)
        case .fish: return FishScript.text(program: program.name, offers)
        }
    }
}
