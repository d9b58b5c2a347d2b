import Foundation

/// Asks git what it would take from a directory. Only git knows its index, and the rules of the directories above.
struct Git: Sendable {
    let directory: String

    /// Git does not respond in a repository of another user, for example under sudo.
    var refusal: String? {
        let names: [String] = URL(filePath: directory).absoluteURL.resolvingSymlinksInPath().pathComponents
        let isRepository: Bool = names.indices.contains {
            FileManager.default.fileExists(atPath: names[...$0].joined(separator: "/") + "/.git")
        }
        guard isRepository, ask([".gitignore"]) == nil else { return nil }
        return "Warning: git does not say what it would take from \(directory), so a secret may go unnoticed. 'git status' there says why."
    }

    /// Nil without git or a repository.
    func taken(_ paths: [String]) -> [String]? {
        if let all = ask(paths) { return all }
        guard ask([".gitignore"]) != nil else { return nil }
        // Git refuses the whole question for one path behind a link or in a submodule. This repository does not take such a file.
        return paths.flatMap { ask([$0]) ?? [] }
    }

    /// Source: git-check-ignore(1), which takes a tracked file as not ignored.
    private func ask(_ paths: [String]) -> [String]? {
        let command: [String] = ["git", "-C", directory, "-c", "core.fsmonitor=", "-c", "core.quotePath=false", "check-ignore", "--"]
        guard let run = ProgramRun(command + paths), run.exitStatus <= 1 else { return nil }
        let ignored: Set<Substring> = Set(run.output.split(separator: "\n"))
        return paths.filter { !ignored.contains($0[...]) }
    }
}
