import Foundation

/// Asks git which files of a directory it tracks or would add. Reading `.gitignore` is not enough, because the result also depends on git's
/// index and on the ignore rules of parent directories.
struct Git: Sendable {
    let directory: String

    /// A warning if the directory is in a repository, but git fails there. That happens in another user's repository, for example under
    /// sudo.
    var refusal: String? {
        guard isRepository, ask([".gitignore"]) == nil else { return nil }
        return "Warning: git does not say what it would take from \(directory), so a secret may go unnoticed. 'git status' there says why."
    }

    /// The paths that git tracks or would add. Nil without git or a repository.
    func taken(_ paths: [String]) -> [String]? {
        if let all = ask(paths) { return all }
        guard ask([".gitignore"]) != nil else { return nil }
        // Ask for each path separately, because git refuses the whole query if one path is behind a link or in a submodule.
        return paths.filter { path in ask([path]).map { !$0.isEmpty } ?? isTakenBySubmodule(path) }
    }

    private var resolved: URL { URL(filePath: directory).absoluteURL.resolvingSymlinksInPath() }

    private var isRepository: Bool {
        let names: [String] = resolved.pathComponents
        return names.indices.contains { FileManager.default.fileExists(atPath: names[...$0].joined(separator: "/") + "/.git") }
    }

    private func isTakenBySubmodule(_ path: String) -> Bool {
        let file: URL = resolved.appending(path: path)
        let parent: Git = Git(directory: file.deletingLastPathComponent().path)
        let isBehindLink: Bool = parent.resolved.path != parent.directory
        return !isBehindLink && parent.ask([file.lastPathComponent])?.isEmpty == false
    }

    /// The paths that git does not ignore, or nil if git fails. Source: git-check-ignore(1), which takes a tracked file as not ignored.
    private func ask(_ paths: [String]) -> [String]? {
        let command: [String] = ["git", "-C", directory, "-c", "core.fsmonitor=", "-c", "core.quotePath=false", "check-ignore", "--"]
        // Unset the variables that a git hook inherits. With them, git would take this directory for the top of the hook's working tree.
        let unset: [String] = isRepository ? ["env", "-u", "GIT_DIR", "-u", "GIT_WORK_TREE", "-u", "GIT_INDEX_FILE"] : []
        guard let run = ProgramRun(unset + command + paths), run.exitStatus <= 1 else { return nil }
        let ignored: Set<Substring> = Set(run.output.split(separator: "\n"))
        return paths.filter { !ignored.contains($0[...]) }
    }
}
