import ExporterConfiguration
import ExporterNode

extension Exporter {
    /// The summary of `report`, or its errors.
    static func check(_ configuration: NodeConfiguration) throws(ConfigurationErrors) -> String {
        let report = report(on: configuration)
        guard report.errors.isEmpty else { throw ConfigurationErrors(lines: report.errors) }
        return report.summary
    }
}
