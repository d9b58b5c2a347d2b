import Addresses
public import CommandParsing
import ExporterConfiguration
import StatusDocuments

/// `quorum-exporter members …`.
public struct MembersCommand: ParsableCommand {
    public static let configuration = CommandConfiguration(
        commandName: "members", abstract: "Lists, adds and removes the cluster's members.",
        discussion: """
            Run this on any node: it passes the command on to the leader. A command returns once its change is committed. It exits \
            with 1 if the change was refused or its outcome is unknown, and says which.
            """,
        subcommands: [List.self, CanStop.self, Add.self, Promote.self, Demote.self, Remove.self, Replace.self], defaultSubcommand: List.self
    )

    public init() {}
}

extension MembersCommand {
    /// `members list`.
    public struct List: ParsableCommand {
        public static let configuration = CommandConfiguration(abstract: "Lists the members, with their roles and states.")

        @OptionGroup var options: NodeOptions

        @OptionGroup var web: WebOptions

        @OptionGroup var output: OutputOptions

        public init() {}

        public func run() throws {
            let node = try web.node() ?? options.node()
            let text = try ClusterText.asked(of: node)
            guard !text.status.members.isEmpty else {
                throw CommandFailure(description: "\(node.name): \(text.status.node.member.printable) belongs to no cluster yet")
            }
            if output.isJSON, text.view == nil { throw CommandFailure(description: "\(node.name): the node did not send its view") }
            try output.write(text.view, or: text.list)
        }
    }

    /// `members promote`.
    public struct Promote: ParsableCommand {
        public static let configuration = CommandConfiguration(abstract: "Gives a learner a vote, once it has caught up with the leader.")

        @Argument(help: "The member's name.") var member: String
        @OptionGroup var options: NodeOptions
        @OptionGroup var limit: TimeLimit

        public init() {}

        public func run() throws {
            try Administration(node: options.node(), seconds: limit.timeout)
                .perform("POST", "/api/v1/members/promote", [("member", member)])
        }
    }

    /// `members demote`.
    public struct Demote: ParsableCommand {
        public static let configuration = CommandConfiguration(abstract: "Makes a voter a learner, which holds the log and has no vote.")

        @Argument(help: "The member's name.") var member: String
        @OptionGroup var options: NodeOptions
        @OptionGroup var limit: TimeLimit

        public init() {}

        public func run() throws {
            try Administration(node: options.node(), seconds: limit.timeout)
                .perform("POST", "/api/v1/members/demote", [("member", member)])
        }
    }

    /// `members remove`.
    public struct Remove: ParsableCommand {
        public static let configuration = CommandConfiguration(
            abstract: "Removes a member, alive or dead.",
            discussion: "Its process exits by itself. To bring it back, empty its storage path and start it with --cluster.join.")

        @Argument(help: "The member's name.") var member: String
        @OptionGroup var options: NodeOptions
        @OptionGroup var limit: TimeLimit

        public init() {}

        public func run() throws {
            try Administration(node: options.node(), seconds: limit.timeout)
                .perform("DELETE", "/api/v1/members", [("member", member)])
        }
    }
}

extension MembersCommand {
    /// `members add`.
    public struct Add: ParsableCommand {
        public static let configuration = CommandConfiguration(
            abstract: "Adds a node that waits to join, as a learner without a vote.",
            discussion: """
                Start the node first, with an empty storage path and --cluster.join. If it reaches a member, it joins without this \
                command. With TLS between the members, it then gets a vote by itself. Without TLS, run 'members promote'.
                """)

        @Argument(help: "The new member's name, as in its --cluster.member.") var member: String
        @Argument(help: "Where the members dial it, host:port.") var address: String
        @OptionGroup var options: NodeOptions
        @OptionGroup var limit: TimeLimit

        public init() {}

        public func validate() throws { try checkAddress(address) }

        public func run() throws {
            try Administration(node: options.node(), seconds: limit.timeout)
                .perform("POST", "/api/v1/members", [("member", member), ("address", address)])
        }
    }

    /// `members replace`.
    public struct Replace: ParsableCommand {
        public static let configuration = CommandConfiguration(
            abstract: "Removes a member and adds a node that waits to join, in one step.",
            discussion: """
                If the member only has a wrong storage path or an unmounted disk, correct that instead. If its disk is lost, start it with \
                an empty storage path and --cluster.join first.
                """)

        @Argument(help: "The name of the member to remove.") var member: String
        @Argument(help: "The new node's address, as host:port.") var address: String
        @Option(name: "with", help: ArgumentHelp("The new node's name. Default: that of the removed member.", valueName: "name"))
        var replacement: String?
        @OptionGroup var options: NodeOptions
        @OptionGroup var limit: TimeLimit

        public init() {}

        public func validate() throws { try checkAddress(address) }

        public func run() throws {
            try Administration(node: options.node(), seconds: limit.timeout)
                .perform("POST", "/api/v1/members/replace", [("member", member), ("address", address), ("with", replacement)])
        }
    }
}

/// Validates a member's address from the command line.
///
/// - Throws: `ValidationError` if the address is not `host:port`.
func checkAddress(_ address: String) throws {
    if let problem = HostAndPort.problem(dialling: address) { throw ValidationError("\"\(address)\" is not host:port: it \(problem)") }
}

/// `quorum-exporter transfer-leadership`.
public struct TransferLeadershipCommand: ParsableCommand {
    public static let configuration = CommandConfiguration(
        commandName: "transfer-leadership", abstract: "Hands leadership to another voter.",
        discussion: "Run this on any node. It exits with 1 if the chosen voter did not become leader, or if the outcome is unknown.")

    @Option(
        name: "to", help: ArgumentHelp("The voter that is to lead. Default: the most up-to-date one.", valueName: "name"))
    var target: String?
    @OptionGroup var options: NodeOptions
    @OptionGroup var limit: TimeLimit

    public init() {}

    public func run() throws {
        try Administration(node: options.node(), seconds: limit.timeout).perform("POST", "/api/v1/leadership", [("to", target)])
    }
}
