extension SetupChange {
    /// Notes for the user about git, and about the files to back up. A fresh checkout needs those files to generate the same set-up again.
    var secretNotes: [String] {
        let plan: SetupPlan = generator.plan
        let directory: SetupDirectory = generator.directory
        let certificateAuthorities: CertificateAuthorities = generator.certificateAuthorities
        let own: Set<String> = generator.attached.union(plan.secrets.contents.keys).union([SetupDescription.fileName])
        let committed: [String] = takenByGit(own.sorted())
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
            let reason: String = ignore.lists(SetupDescription.fileName) ? "" : " It ignores setup.yml too, because that has URLs."
            notes.append("\(directory.shown(GitIgnore.fileName)) keeps them out of git, so you can commit the directory." + reason)
        }
        guard occasion != .creation else { return notes }
        let fingerprints: String = directory.shown(CAFingerprints.fileName)
        if certificateAuthorities.created.contains(where: { $0.path.hasPrefix(CertificateAuthorities.Kind.cluster.path) }) {
            notes.append(
                "Warning: this update made new CAs, because it found none in ca or \(fingerprints). A cluster that runs already will not "
                    + "accept them. In that case, delete all that this update wrote, fetch the former ca, and update again.")
        } else if certificateAuthorities.recorded == nil {
            notes.append("Warning: \(fingerprints) was missing or empty, and is written now. Commit it, or a fresh checkout makes new CAs.")
        } else if written.contains(where: { $0.path == CAFingerprints.fileName }) {
            notes.append("\(fingerprints) has changed. Commit it.")
        }
        return notes
    }
}
