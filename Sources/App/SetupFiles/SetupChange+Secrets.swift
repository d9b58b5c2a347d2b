extension SetupChange {
    /// A file with a secret, which git must ignore.
    public struct Secret {
        /// Relative to the directory.
        public let path: String
        /// Whether the directory's `.gitignore` names the file as one to take.
        public let isListed: Bool
        /// What to say if git would take the file.
        public let warning: String
    }

    /// One file of each kind, because a line of a `.gitignore` usually covers or misses them all.
    public var secrets: [Secret] {
        let (plan, directory): (SetupPlan, SetupDirectory) = (generator.plan, generator.directory)
        let first: String = plan.machines[0].name
        let generated: [String] = [
            Authorities.Kind.cluster.path + ".key", "\(first)\(SetupPlan.nodeDirectory)/member.key",
            "\(first)/etc/prometheus/alertmanager.yml",
            "prometheus/alertmanager-client.key", "alertmanager/routes.yml", RouteAddition.path,
        ]
        let files: [String] = (generated + plan.secrets.contents.keys.sorted()).filter(directory.has)
        var all: [Secret] = files.map { path in
            Secret(
                path: path, isListed: committed.contains(path),
                warning: "Warning: git would take \(directory.shown(path)), which has a secret. Ignore it and its like in .gitignore. "
                    + "If git has it already, remove it with git rm --cached.")
        }
        let lines: [Int] = plan.secrets.linesWithSecrets
        guard !lines.isEmpty else { return all }
        let numbers: String = (lines.count == 1 ? "line " : "lines ") + lines.map { String($0) }.joined(separator: ", ")
        all.append(
            Secret(
                path: SetupDescription.fileName, isListed: committed.contains(SetupDescription.fileName),
                warning: "Warning: git would take \(plan.path), which has a URL or a secret in \(numbers). Move each to a file, and name "
                    + "that file, as in notify: [{file: secrets/pager.url}]."))
        return all
    }

    /// What a fresh checkout lacks to generate the same bytes, and what the user has to know about git.
    var secretNotes: [String] {
        let (plan, directory, authorities): (SetupPlan, SetupDirectory, Authorities) = (
            generator.plan, generator.directory, generator.authorities
        )
        let own: Set<String> = generator.attached.union(plan.secrets.contents.keys).union([SetupDescription.fileName])
        let sources: Set<String> = Set(own.subtracting(committed).map { String($0.prefix { $0 != "/" }) })
        let issued: [String] = plan.machines.map(\.name) + (plan.runsAlertmanager ? ["prometheus"] : [])
        var notes: [String] = [
            "Keep a copy of these files of \(directory.path == "." ? "this directory" : directory.path) in a safe place, outside git and off "
                + "the nodes:",
            "  the CAs' keys:            ca", "  the issued certificates:  " + issued.joined(separator: " "),
        ]
        if !sources.isEmpty { notes.append("  URLs and other files:     " + sources.sorted().joined(separator: " ")) }
        notes.append("  the last update's record: " + SetupChange.recordName)
        if written.contains(where: { $0.path == GitIgnore.fileName }) {
            let reason: String = committed.contains(SetupDescription.fileName) ? "" : " It ignores setup.yml too, because that has URLs."
            notes.append("\(directory.shown(GitIgnore.fileName)) keeps them out of git, so you can commit the directory." + reason)
        }
        guard occasion != .creation else { return notes }
        let fingerprints: String = directory.shown(AuthorityFingerprints.fileName)
        if authorities.recorded == nil, authorities.created.contains(where: { $0.path.hasPrefix(Authorities.Kind.cluster.path) }) {
            notes.append(
                "Warning: this update made new CAs, because it found neither ca nor \(fingerprints). A cluster that runs already will not "
                    + "accept them. In that case, delete all that this update wrote, fetch the former ca, and update again.")
        } else if authorities.recorded == nil {
            notes.append("Warning: \(fingerprints) was missing, and is written now. Commit it, or a fresh checkout makes new CAs.")
        } else if written.contains(where: { $0.path == AuthorityFingerprints.fileName }) {
            notes.append("\(fingerprints) has changed. Commit it.")
        }
        return notes
    }
}
