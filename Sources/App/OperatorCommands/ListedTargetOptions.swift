package import CommandParsing

/// The options of `probe --target`, which asks the running node to probe a target of the active list.
package struct ListedTargetOptions: ParsableArguments {
    @Option(
        name: "target",
        help: ArgumentHelp(
            "The name of a target in the active list. This machine's node probes it with the target's own module and settings.",
            valueName: "name"))
    package var name: String?
    @OptionGroup var options: NodeOptions

    /// The timeout for the node's response. The probe has its own timeout, so this only bounds the wait for a node that hangs.
    private static let budgetSeconds: Double = 150

    package init() {}

    package func validate() throws {
        if name == nil, options.isGiven { throw ValidationError("--admin.socket and --storage.path need --target") }
    }

    package func probe<Report: Decodable>(as type: Report.Type) throws -> Report {
        let node: AskedNode = try options.node()
        let request: HTTPRequest = node.request("/api/v1/probe" + Administration.query([("target", name)]))
        return try Administration.document(type, HTTPFetch.all([request], within: Self.budgetSeconds)[0], of: node)
    }
}
