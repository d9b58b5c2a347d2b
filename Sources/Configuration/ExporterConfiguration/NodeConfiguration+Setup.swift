extension NodeConfiguration {
    /// The `setup.*` options, with which `init` describes the files that it has generated.
    public struct Setup: Equatable, Sendable {
        /// The release of `init` that wrote the files. Nil if the user wrote them.
        public let version: String?
        /// The paths of further certificates whose expiry the node watches.
        public let certificates: [String]
        /// The name of each node's Docker container, in which `{member}` stands for the member's name.
        public let container: String?

        static func read(_ reader: inout SettingsReader) -> Setup {
            Setup(
                version: reader.value(of: OptionTable.setupVersion)?.value,
                certificates: reader.values(of: OptionTable.setupCertificate)?.map(\.value) ?? [],
                container: reader.value(of: OptionTable.setupContainer)?.value)
        }
    }
}

extension OptionTable {
    static let setup: [OptionDescription] = [setupVersion.description, setupCertificate.description, setupContainer.description]

    fileprivate static let setupVersion: ConfigurationOption<String> = ConfigurationOption(
        "setup.version", "VERSION", help: "Version of the `init` that wrote this machine's files, so `status` can report old files.",
        parse: { (text: String) throws(ValueProblem) -> String in
            guard text.wholeMatch(of: /[0-9]{1,4}(\.[0-9]{1,4}){1,2}/.matchingSemantics(.unicodeScalar)) != nil else {
                throw ValueProblem(found: "is not a version", allowed: "two or three numbers, such as 2.0.0")
            }
            return text
        })
    fileprivate static let setupCertificate: ConfigurationOption<String> = ConfigurationOption(
        "setup.certificate", "FILE", .repeatable,
        help: "Further certificate (PEM) to check, such as Alertmanager's. The node warns 30 days before it expires.",
        parse: ValueParsers.path)
    fileprivate static let setupContainer: ConfigurationOption<String> = ConfigurationOption(
        "setup.container", "NAME",
        help: "Name of each node's Docker container, so that alerts advise Docker's commands. `{member}` stands for the member's name.",
        parse: { (text: String) throws(ValueProblem) -> String in
            let name: String = text.replacing("{member}", with: "a")
            guard name.wholeMatch(of: /[A-Za-z0-9][A-Za-z0-9._\-]{0,127}/.matchingSemantics(.unicodeScalar)) != nil else {
                throw ValueProblem(found: "is not a container's name", allowed: "1 to 128 of A-Z a-z 0-9 . _ - and {member}")
            }
            return text
        })
}
