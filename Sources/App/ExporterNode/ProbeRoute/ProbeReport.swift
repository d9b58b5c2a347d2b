package import ClusterHealth
import NameResolution
import ProbeHTTP
import ProbeKinds
package import ProbeRuntime
package import StatusDocuments
import ViewDocuments
import WatchList
import WireFormat

/// The output of the `probe` command. The same type is used whether the command runs the probe itself or asks a node to run it.
package struct ProbeReport: Codable, Sendable {
    /// The result in the API's format for a prober, with the target's address as the name.
    package private(set) var document: ProberDocument
    /// The rows of the printed table, each with a name and a value.
    package private(set) var rows: [[String]]
    /// The verdict, its detail and the error response.
    package let conclusion: [String]

    package init(_ result: ProbeResult, of target: Target) {
        document = ProberDocument(name: target.publishedAddress, TargetMeasurement(result, isFresh: true))
        document.response = result.scene?.response?.lines.map(\.printable)
        rows = [["target", document.name], ["module", target.builtInModule ?? target.module]]
        if let address = result.address { rows.append(["address", address.description]) }
        if let expiry = document.certificateExpires {
            rows.append(["certificate", "expires \(expiry)" + (document.certificateNote.map { "; " + $0.printable } ?? "")])
        }
        let phases: [ProbePhase] = result.phases.isEmpty ? [] : result.phases + [ProbePhase(name: "total", duration: result.duration)]
        rows += phases.map { [$0.name, "\(($0.duration / .microseconds(100)).rounded() / 10) ms"] }
        let verdict: String =
            switch result.outcome {
            case .success: "up"
            case .failure(let problem): "down: \(problem.label)"
            case .noResult: "no result"
            }
        // The verdict stays at the end, where scripts find it. The prefix `|` keeps a line of the response from looking like the verdict.
        let response: [String] = document.response.map { $0.map { $0.isEmpty ? "|" : "| \($0)" } + [""] } ?? []
        conclusion = response + [verdict] + (result.detail.isEmpty ? [] : [result.detail])
    }
}
