extension NodeConfiguration {
    /// The node's record of events.
    public struct Events: Equatable, Sendable {
        /// How long events are kept. Zero turns the record off.
        public var retention: Duration = .zero
        public var maximumMebibytes: Int = 0
        public var keepsResponses: Bool = false

        public var isOn: Bool { retention > .zero }

        static func read(_ reader: inout SettingsReader) -> Events {
            Events(
                retention: reader.value(of: OptionTable.eventsRetention)?.value ?? .zero,
                maximumMebibytes: reader.value(of: OptionTable.eventsSize)?.value ?? 0,
                keepsResponses: reader.value(of: OptionTable.eventsResponses)?.value ?? false)
        }
    }
}

extension OptionTable {
    static let eventsRetention: ConfigurationOption<Duration> = ConfigurationOption(
        "events.retention", "DURATION", default: "30d", help: "How long this node keeps its record of events; `0s` records nothing.",
        parse: ValueParsers.duration(.zero, .seconds(3_650 * 86_400)))
    static let eventsSize: ConfigurationOption<Int> = ConfigurationOption(
        "events.max-mib", "NUMBER", default: "64", help: "Disk space in MiB that the record of events may use.",
        parse: ValueParsers.integer(4...1_024))
    static let eventsResponses: ConfigurationOption<Bool> = ConfigurationOption(
        "events.responses", "", .boolean, default: "false",
        help: "Keeps the beginning of HTTP error responses in the record. Only the admin socket shows them.", parse: ValueParsers.boolean)
}
