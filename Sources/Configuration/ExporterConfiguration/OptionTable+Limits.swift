import Findings

extension OptionTable {
    typealias Limit = (option: ConfigurationOption<Int>, set: @Sendable (inout ResourceLimits, Int) -> Void)

    /// The options for the thresholds of free disk space and memory, below which a member's machine is about to fail.
    static let resourceLimits: [Limit] = [
        (
            ConfigurationOption(
                "health.disk-free-percent", "NUMBER", default: "10",
                help:
                    "Warns when the store's disk has less free space than both this percentage and `--health.disk-free-mib`; 0 never warns.",
                parse: ValueParsers.integer(0...100)), { $0.diskPercent = $1 }
        ),
        (
            ConfigurationOption(
                "health.disk-free-mib", "NUMBER", default: "1024", help: "No disk warning while more than this many MiB are free.",
                parse: ValueParsers.integer(0...1_000_000_000)), { $0.diskMebibytes = $1 }
        ),
        (
            ConfigurationOption(
                "health.memory-available-percent", "NUMBER", default: "5",
                help: "Warns when less than this percentage of the memory is available for ten minutes; 0 never warns.",
                parse: ValueParsers.integer(0...100)), { $0.memoryPercent = $1 }
        ),
    ]
}

extension ResourceLimits {
    static func read(_ reader: inout SettingsReader) -> ResourceLimits {
        OptionTable.resourceLimits.reduce(into: ResourceLimits()) { limits, limit in
            if let given = reader.value(of: limit.option) { limit.set(&limits, given.value) }
        }
    }
}
