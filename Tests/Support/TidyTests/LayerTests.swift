import TestSupport
import Testing

/// The groups in `Sources` are layers.
struct LayerTests {
    private let layers: Layers

    init() throws {
        let parts: [[Substring]] = Repository.paths(below: "Sources", ending: "").map { $0.split(separator: "/") }.filter { $0.count > 3 }
        layers = Layers(groups: Dictionary(parts.map { (String($0[2]), String($0[1])) }) { first, _ in first })
    }

    @Test func aModuleImportsOnlyFromItsGroupAndFromLowerLayers() throws { try expectClean(layers.importsGoDown) }

    @Test func plantedImportsAreFound() {
        expectFound(layers.importsGoDown, "Sources/Web/WebSecurity/A.swift", "import ExporterNode")
        expectFound(layers.importsGoDown, "Sources/Configuration/ExporterConfiguration/A.swift", "package import ViewDocuments")
        expectFound(layers.importsGoDown, "Sources/Probing/WatchList/A.swift", "import NodeReplica")
        expectFound(layers.importsGoDown, "Sources/Support/TLS/A.swift", "import RaftCore")
        expectFound(layers.importsGoDown, "Sources/Other/New/A.swift", "")
        expectQuiet(layers.importsGoDown, "Sources/Health/Alerting/A.swift", "import RaftCore\nimport Findings\nimport Diagnostics")
    }

    @Test func eachModulesTestsAreInItsGroup() throws {
        for file in try Repository.swiftFiles() where !file.isProgram {
            guard let target = file.target, target.hasSuffix("Tests"), let group = layers.groups[String(target.dropLast(5))] else {
                continue
            }
            #expect(file.path.hasPrefix("Tests/\(group)/"))
        }
    }
}
