/// Warns about secrets that git would commit, and about needed files that git ignores. Use this only after the files are written.
extension SetupChange {
    public var gitWarnings: [String] {
        let secrets: [String: [Int]] = secretLines
        let wanted: [String] = filesForCI.filter { secrets[$0] == nil }
        let absent: [String] = generator.plan.secrets.skipped + generator.skipped.sorted()
        let tracked: [String]? = generator.directory.askGit(secrets.keys.sorted() + wanted + absent)
        let leaks: [String] = secrets.sorted { $0.key < $1.key }.filter { tracked?.contains($0.key) ?? ignore.lists($0.key) }
            .map { leak(of: $0.key, lines: $0.value) }
        // If git would not commit setup.yml, the enclosing repository may be unrelated to the set-up. In that case, warn only about
        // secrets.
        guard let tracked, tracked.contains(SetupDescription.fileName) else { return leaks }
        let dropped: [String] = wanted.filter { !tracked.contains($0) }.map { path in
            "Warning: git ignores \(generator.directory.shown(path)), so CI does not get it. If it has no secret, "
                + "add !/\(path.prefix { $0 != "/" }) to .gitignore."
        }
        let lost: [String] = absent.filter { tracked.contains($0) }.map { path in
            "Warning: \(generator.directory.shown(path)) is absent, although git does not ignore it. Is it mistyped, or not committed?"
        }
        return leaks + dropped + lost
    }

    /// The paths that git would commit. Without git or a repository, the directory's own `.gitignore` decides.
    func takenByGit(_ paths: [String]) -> [String] { generator.directory.askGit(paths) ?? paths.filter(ignore.lists) }

    /// Maps each file with secrets to the numbers of the lines that have them. An empty list means that the whole file must stay out of
    /// git.
    private var secretLines: [String: [Int]] {
        let plan: SetupPlan = generator.plan
        let directory: SetupDirectory = generator.directory
        var whole: [String] = ["ca/*/*.key*", "prometheus/*.key", "*/etc/*/*.key", "*/etc/*/*/*.key", "*/etc/prometheus/alertmanager.yml"]
        whole += ["alertmanager/routes.yml", RouteAddition.path, "prometheus/" + SetupGenerator.passwordFile]
        whole += ["prometheus/" + WebPassword.prometheusFile, "*/etc/*/" + WebPassword.webFile]
        whole += generator.attachedSecrets.keys.map { "*/etc/*/" + $0 }
        whole += plan.secrets.contents.keys
        // Include the files that setup.yml no longer names, because their URLs and passwords may still work.
        whole += ["secrets/*.url", "_secrets/*.url", "secrets/*.password", "_secrets/*.password"]
        var found: [String: [Int]] = generator.attachedSecrets
        for path in whole.flatMap(directory.matches) { found[path] = [] }
        for path in [SetupPlan.listName, "*" + SetupPlan.targetsPath].flatMap(directory.matches) {
            // Skip an unreadable target list, because the check of the list reports that error.
            guard case .success(let bytes?) = Result(catching: { try directory.read(path) }) else { continue }
            found[path] = SecretSearch.lines(inTargetList: bytes)
        }
        if !plan.secrets.linesWithSecrets.isEmpty { found[SetupDescription.fileName] = plan.secrets.linesWithSecrets }
        return found
    }

    private var filesForCI: [String] {
        let plan: SetupPlan = generator.plan
        let directory: SetupDirectory = generator.directory
        let named: [String] = plan.settings.values.flatMap { $0.texts("probe.config-file") + $0.texts("maintenance.file") }
        let checked: [String] = generator.attached.sorted().filter { name in named.contains { ("/" + $0).hasSuffix("/" + name) } }
        let jobs: [String] = GitIgnore.jobPaths.filter(directory.has).flatMap {
            directory.mode($0) == nil ? directory.files(below: $0) : [$0]
        }
        let own: [String] = [SetupDescription.fileName, CAFingerprints.fileName, SetupPlan.listName].filter(directory.has)
        return own + checked + jobs.filter(Attachments.isPlain)
    }

    private func leak(of path: String, lines: [Int]) -> String {
        let start: String = "Warning: git would take \(generator.directory.shown(path)), which has"
        guard !lines.isEmpty else {
            return "\(start) a secret. Ignore it in .gitignore. If git has it already, remove it with git rm --cached."
        }
        let shown: [String] = lines.prefix(10).map { String($0) }
        let numbers: String =
            "\(lines.count == 1 ? "line" : "lines") \(shown.joined(separator: ", "))\(lines.count > shown.count ? " and more" : "")"
        if path == SetupDescription.fileName {
            return
                "\(start) a URL or a secret in \(numbers). Move each to a file, and name that file, as in notify: [{file: secrets/pager.url}]."
        }
        return
            "\(start) a secret in \(numbers). Keep the file out of git, or move the secret to a file of its own, such as a module's password_file."
    }
}
