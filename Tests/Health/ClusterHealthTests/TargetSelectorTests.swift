import RaftCore
import Testing

@testable import ClusterHealth

@Suite struct TargetSelectorTests {
    /// Written with `app.kubernetes.io/name`, `cluster`, `exported_state`, `job`, `role` and `state`.
    private let target = Target(
        name: "web", address: "web:80",
        labels: [
            ("app_kubernetes_io_name", "shop"), ("exported_cluster", "east"), ("exported_exported_state", "ny"), ("exported_role", "db"),
            ("exported_state", "other"), ("job", "node"),
        ].map { Target.Label(name: $0, value: $1) })

    @Test(arguments: [
        ("role", "db"), ("exported_role", "db"), ("cluster", "east"), ("app.kubernetes.io/name", "shop"),
        ("app_kubernetes_io_name", "shop"),
        ("state", "ny"), ("exported_state", "other"), ("job", "node"), ("exported_job", "node"), ("member", "web"),
    ])
    func `filters, groups and plans find a label by either name`(name: String, value: String) {
        let cluster = TargetSetFixture(voters: 3, list: TargetList([target, TargetSetFixture.target("zother")]))
        let overview = TargetSetOverview(cluster.view.targetSet, at: ClusterTime(milliseconds: 0))
        for (wanted, isFound) in [(value, true), (value + "x", false), ("", false)] {
            let labels = [Target.Label(name: name, value: wanted)]
            #expect(overview.positions(matching: TargetFilter(labels: labels)) == (isFound ? [0] : []))
            #expect(MaintenancePlan.Subject.labels(labels).covers(target) == isFound)
        }
        #expect(overview.groups(of: [0], by: name).map(\.label) == [Target.Label(name: name, value: value)])
    }

    @Test func `other names find nothing`() {
        #expect(["exported_app_kubernetes_io_name", "reason", "exported_", "", "Role"].compactMap(target.label) == [])
    }
}
