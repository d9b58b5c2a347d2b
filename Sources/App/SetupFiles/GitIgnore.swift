/// The `.gitignore` of a set-up. It is an allowlist of the files without secrets, so git ignores any unexpected file.
struct GitIgnore {
    /// The paths that `.gitignore` names as exceptions, with `!`.
    let taken: [String]

    static let fileName: String = ".gitignore"
    /// Where CI services look for their jobs.
    static let jobPaths: [String] = [
        ".circleci", ".drone.yml", ".forgejo", ".gitea", ".github", ".gitlab-ci.yml", ".woodpecker", ".woodpecker.yaml", ".woodpecker.yml",
        "Jenkinsfile", "azure-pipelines.yml", "bitbucket-pipelines.yml",
    ]

    init(in directory: SetupDirectory) throws(SetupError) {
        let text: String = try directory.decodedText(Self.fileName) ?? ""
        taken = text.split(whereSeparator: \.isNewline).filter { $0.hasPrefix("!") }.map { String($0.dropFirst().trimmingPrefix("/")) }
    }

    /// Whether this file, or a directory above it, is among the exceptions.
    func lists(_ path: String) -> Bool { taken.contains { (path + "/").hasPrefix($0.hasSuffix("/") ? $0 : $0 + "/") } }

    /// Generates the initial `.gitignore`.
    ///
    /// - Parameter hasSecretsInSetup: whether setup.yml itself has a receiver's URL or a password.
    static func file(hasSecretsInSetup: Bool) -> SetupFile {
        let setup: String =
            hasSecretsInSetup
            ? "# setup.yml has secrets. Move each to a file, as in `notify: [{file: secrets/pager.url}]`, and then remove this #:\n#" : ""
        return SetupFile(
            fileName,
            """
            # Git takes only the files below, because the others have keys or receivers' URLs. `init --update` never changes this file.
            # Add a line for each further file that has no secret, such as !/modules.yml.
            /*
            \(jobPaths.map { "!/" + $0 }.joined(separator: "\n"))
            !/\(fileName)
            !/\(CAFingerprints.fileName)
            !/\(SetupPlan.listName)
            \(setup)!/\(SetupDescription.fileName)
            """)
    }
}
