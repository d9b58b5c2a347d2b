import DocumentFiles
import Foundation
import TestSupport
import Testing

@Suite struct EmbeddedFileTests {
    @Test func `each file has the bytes of its source`() throws {
        var paths: [String] = [
            "docs/runbooks.md", "packaging/install-machine.sh", "rules/alertmanager.example.yml", "rules/alertmanager.tmpl",
            "rules/quorum.rules.yml", "grafana/quorum-cluster.json", "grafana/quorum-targets.json", "packaging/compose/machine.yaml",
        ]
        for folder in ["Sources/Web/PublicPage/Resources", "Sources/Web/StatusPage/Resources"] {
            paths += try FileManager.default.contentsOfDirectory(atPath: Repository.root.appending(path: folder).path)
                .filter { !$0.hasPrefix(".") }.map { "\(folder)/\($0)" }
        }
        for path in paths {
            let source: URL = Repository.root.appending(path: path)
            let isSame: Bool = EmbeddedFile(source.lastPathComponent).bytes == Array(try Data(contentsOf: source))
            #expect(isSame, "\(path)")
        }
    }
}
