import Addresses
import CommandParsing
import ExporterConfiguration
import Testing

@testable import DemoCluster

@Suite struct DemoPlanTests {
    @Test func `the three have the ports of the bundled prometheus.yml`() {
        let plan = DemoPlan()
        #expect(plan.members.map(\.name) == ["a", "b", "c"])
        #expect(plan.members.map(\.webPort) == [10_310, 10_320, 10_330])
        #expect(plan.members.map(\.clusterPort) == [10_311, 10_321, 10_331])
        #expect(plan.members[1].url == "http://127.0.0.1:10320/")
        #expect(DemoPlan(basePort: DemoPlan.basePorts.upperBound).members[2].clusterPort == 65_535)
        #expect(
            DemoPlan(basePort: 2_000).ports.map { "\($0.port) \($0.use)" } == [
                "2000 web port of a", "2001 cluster port of a", "2010 web port of b", "2011 cluster port of b", "2020 web port of c",
                "2021 cluster port of c",
            ])
    }

    @Test func `the flags of each member are ones that serve takes`() throws {
        let plan = DemoPlan(basePort: 20_000)
        let folder = "/tmp/quorum-demo-plan-\(UInt64.random(in: 0...(.max)))"
        let defaults = try NodeConfiguration.load(arguments: ["--storage.path=\(folder)"], environment: [:])
        for member in plan.members {
            let flags = plan.flags(for: member, dataFolder: folder)
            let configuration = try NodeConfiguration.load(arguments: flags, environment: [:])
            #expect(configuration.cluster.member == member.name)
            #expect(configuration.cluster.advertiseAddress.description == "127.0.0.1:\(member.clusterPort)")
            #expect(configuration.cluster.initialMembers.map(\.name) == ["a", "b", "c"])
            #expect(configuration.web.externalURL == "http://127.0.0.1:\(member.webPort)")
            #expect(configuration.storagePath == folder)
            #expect(configuration.cluster.name == "demo")
            #expect(configuration.cluster.listenAddress.description == "127.0.0.1:\(member.clusterPort)", "no other machine reaches it")
            #expect(configuration.web.listenAddresses.map(\.description) == ["127.0.0.1:\(member.webPort)"])
            let addresses = configuration.cluster.initialMembers.map(\.address.description)
            #expect(addresses == plan.members.map { "127.0.0.1:\($0.clusterPort)" })
            // The demo shows how fast a cluster with the defaults notices the end of its leader.
            #expect(configuration.raft == defaults.raft)
        }
    }

    @Test func `the command's defaults and limits`() throws {
        let command = try DemoCommand.parse([])
        #expect(command.basePort == 10_310 && command.prometheusPort == 9_090 && command.duration == nil)
        #expect(![command.prometheus, command.watch, command.chaos].contains(true))
        for good in ["--base-port=1024", "--base-port=65514", "--prometheus-port=1", "--prometheus-port=65535", "--duration=1"] {
            #expect(throws: Never.self) { _ = try DemoCommand.parse([good]) }
        }
        for bad in ["--base-port=1023", "--base-port=65515", "--prometheus-port=0", "--prometheus-port=65536", "--duration=0"] {
            #expect(throws: (any Error).self, "\(bad)") { _ = try DemoCommand.parse([bad]) }
        }
    }
}
