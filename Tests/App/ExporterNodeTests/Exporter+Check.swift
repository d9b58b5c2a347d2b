import ExporterConfiguration
import ExporterNode

extension Exporter {
    /// The summary of `report`, or its errors.
    static func check(_ configuration: NodeConfiguration) throws(ConfigurationMistakes) -> String {
        let report = report(on: configuration)
        guard report.errors.isEmpty else { throw ConfigurationMistakes(lines: report.errors) }
        return report.summary
    }
}
