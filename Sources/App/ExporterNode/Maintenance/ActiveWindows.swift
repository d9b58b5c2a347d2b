import ClusterHealth
import Diagnostics
import ExporterConfiguration
import Findings
import Foundation
import Logging
import MaintenanceCalendar
import ProbeOptions
import StatusDocuments
import ViewDocuments

/// The node's recurring maintenance windows, as of the last successful read of `--maintenance.file`.
typealias ActiveWindows = SharedFile<WindowFile>

extension SharedFile<WindowFile> {
    /// Adds what is wrong with the file to the node's status.
    func describe(in status: inout StatusDocument, view: ClusterHealthView) {
        let errors: [String] = errors
        let others: [String] = differingVoters(in: view, own: status.node.member)
        status.maintenanceFileErrors = errors.isEmpty ? nil : errors
        status.maintenanceDiffersFrom = others.isEmpty ? nil : others
    }
}

extension WindowFile: SharedContent {
    static let fileName: String = "the maintenance file"
    static let findingKinds: (refused: FindingKind, differing: FindingKind) = (.maintenanceFileRefused, .maintenanceFilesDiffer)

    var counts: Logger.Metadata { ["windows": "\(windows.count)"] }
    var sharedDigest: UInt64? { digest }

    init(reading file: OptionFile) throws(ConfigurationErrors) {
        do throws(OptionError) {
            self = try WindowFile(file, environment: ProcessInfo.processInfo.environment, at: SystemClock.wall())
        } catch {
            throw ConfigurationErrors([error.remark])
        }
    }

    static func digest(in sample: HealthSample) -> UInt64? { sample.windowsDigest }

    /// The lines that `check-config` prints for each window: its reason, the targets that it selects, and its next occurrences.
    ///
    /// - Parameter targets: all targets, or nil if the files do not list all of them.
    func summary(targets: [Target]?) -> [String] {
        windows.flatMap { window in
            let covered: Int? = targets?.count(where: MaintenancePlan.Subject.labels(window.labels).covers)
            let count: String = covered.map { ", now \(Words.number($0))" } ?? ""
            let next: [String] = window.nextOccurrences(at: SystemClock.wall()).map { "  \($0)" }
            return ["maintenance \"\(window.reason)\" for \(Documents.title(of: window.labels))\(count):".printable] + next
        }
    }

    /// One line for each window whose labels select nothing.
    func unmatched(among targets: [Target]) -> [String] {
        windows.filter { !$0.labels.isEmpty && !targets.contains(where: TargetSelector($0.labels).matches) }.map {
            "no target matches the window \"\(Redaction.text($0.reason))\", which is for \(Documents.title(of: $0.labels))".printable
        }
    }
}
