import CommandFixtures
import FoundationEssentials
import Testing

@testable import DemoCluster

@Suite struct PrometheusPlanTests {
    private let scratch: Scratch

    init() throws {
        scratch = try Scratch()
        _ = try scratch.script("prometheus", "exit 0")
    }

    private func plan(
        basePort: Int = DemoPlan.standardBasePort, searched: [String], alertmanagerPort: UInt16? = nil
    ) throws -> PrometheusPlan {
        try PrometheusPlan(
            plan: DemoPlan(basePort: basePort), folder: scratch.path, port: 9_091, path: "/nowhere:\(scratch.path)",
            home: PrometheusPlan.home(among: searched), alertmanagerPort: alertmanagerPort)
    }

    @Test func `the bundled file is used as it is for its own ports`() throws {
        try scratch.file("prometheus.yml", "targets: [\"127.0.0.1:10310\"]")
        let plan = try plan(searched: ["/nowhere", scratch.path])
        #expect(plan.executable == scratch.path + "/prometheus")
        #expect(plan.configurationPath == scratch.path + "/prometheus.yml")
        #expect(plan.note == "with \(scratch.path)/prometheus.yml")
        #expect(
            plan.arguments == [
                "--config.file=\(scratch.path)/prometheus.yml", "--storage.tsdb.path=\(scratch.path)/prometheus",
                "--storage.tsdb.retention.time=6h", "--web.listen-address=127.0.0.1:9091", "--log.level=warn",
            ])
    }

    @Test func `for other ports a copy has other targets and finds the rules`() throws {
        let home = try Scratch()
        try home.file(
            "prometheus.yml",
            "rule_files:\n  - rules/quorum.rules.yml\ntargets: [\"127.0.0.1:10310\", \"127.0.0.1:10320\", \"127.0.0.1:10330\"]\n")
        // The second member's port is the bundled first member's third: nothing may be replaced twice.
        let plan = try plan(basePort: 10_320, searched: [home.path])
        #expect(plan.note == "with \(home.path)/prometheus.yml and the ports of this demo")
        #expect(plan.configurationPath == scratch.path + "/prometheus.yml")
        #expect(
            scratch.text("prometheus.yml") == "rule_files:\n  - \(home.path)/rules/quorum.rules.yml\n"
                + "targets: [\"127.0.0.1:10320\", \"127.0.0.1:10330\", \"127.0.0.1:10340\"]\n")
    }

    @Test func `with an Alertmanager a copy says where alerts go`() throws {
        let home = try Scratch()
        try home.file("prometheus.yml", "rule_files:\n  - rules/quorum.rules.yml\n# alerting:\ntargets: [\"127.0.0.1:10310\"]\n")
        let plan = try plan(searched: [home.path], alertmanagerPort: 9_093)
        #expect(plan.configurationPath == scratch.path + "/prometheus.yml" && plan.note == "with \(home.path)/prometheus.yml")
        #expect(
            scratch.text("prometheus.yml") == "rule_files:\n  - \(home.path)/rules/quorum.rules.yml\n# alerting:\n"
                + "targets: [\"127.0.0.1:10310\"]\n\n"
                + "alerting: {alertmanagers: [{static_configs: [{targets: [\"127.0.0.1:9093\"]}]}]}\n")
        let own = "targets: [\"127.0.0.1:10310\"]\nalerting: {}\n"
        try home.file("prometheus.yml", own)
        _ = try self.plan(searched: [home.path], alertmanagerPort: 9_093)
        #expect(scratch.text("prometheus.yml") == own, "a key that comes twice would be no YAML")
    }

    @Test func `a file of somebody else's is not used, and without the bundled one there are no alerts`() throws {
        let other = try Scratch()
        try other.file("prometheus.yml", "targets: [\"127.0.0.1:9100\"]")
        let plan = try plan(searched: [other.path, "/nowhere"])
        #expect(plan.note.hasPrefix("without alerts") && plan.configurationPath == scratch.path + "/prometheus.yml")
        let made = scratch.text("prometheus.yml")
        // As in the bundled file, so that the dashboard finds the cluster.
        for part in ["job_name: quorum\n", "labels: {cluster: demo}", #"["127.0.0.1:10310", "127.0.0.1:10320", "127.0.0.1:10330"]"#] {
            #expect(made.contains(part), "\(made)")
        }
    }

    @Test func `without Prometheus on the PATH it says so`() {
        #expect(throws: DemoError.noPrometheus) {
            _ = try PrometheusPlan(plan: DemoPlan(), folder: "/tmp", port: 9_090, path: "/nowhere", home: nil)
        }
    }

    @Test func `the folders above the executable are searched`() {
        let folders = PrometheusPlan.searchedFolders(executable: "/p/.build/debug/quorum-exporter")
        #expect(folders.first == FileManager.default.currentDirectoryPath)
        #expect(folders.dropFirst() == ["/p/.build/debug", "/p/.build", "/p"])
        for (executable, share) in [("/usr/bin", "/usr/share"), ("/usr/local/bin", "/usr/local/share")] {
            let installed = PrometheusPlan.searchedFolders(executable: executable + "/quorum-exporter")
            #expect(installed[1] == share + "/quorum-exporter")
        }
    }
}
