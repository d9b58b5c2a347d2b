public import CommandParsing

extension WatchCommand {
    /// `watch drop-source`.
    public struct DropSource: ParsableCommand {
        public static let configuration = CommandConfiguration(
            abstract: "Removes a retired Prometheus server, and the targets that only it lists.",
            discussion: "First remove it from --watch.prometheus on all nodes, because a node that polls it adds it again.")

        @Argument(help: "The server's URL, as 'status' shows it.") var source: String
        @OptionGroup var options: NodeOptions
        @OptionGroup var limit: TimeLimit

        public init() {}

        public func run() throws {
            try Administration(node: options.node(), seconds: limit.timeout).perform(
                "DELETE", "/api/v1/targets/sources", [("source", source)])
        }
    }
}
