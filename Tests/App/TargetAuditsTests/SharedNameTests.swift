import ClusterHealth
import TargetAudits
import Testing

@Suite struct SharedNameTests {
    private func target(_ name: String, team: String, severity: String? = nil, parent: String? = nil) -> Target {
        var labels: [Target.Label] = []
        if let parent { labels.append(Target.Label(name: Dependencies.label, value: parent)) }
        if let severity { labels.append(Target.Label(name: "severity", value: severity)) }
        return Target(name: name, address: "db:1", labels: labels + [Target.Label(name: "team", value: team)])
    }

    /// Whether a parent and a window with this name are refused. Both must agree.
    private func isRefused(_ name: String, among targets: [Target]) -> Bool {
        let shared = SharedNames(targets + [target("child", team: "web", parent: name)])
        let problem: String? = shared.problem(ofWindow: "patching", labels: [Target.Label(name: "member", value: name)])
        #expect(shared.parentProblems.isEmpty == (problem == nil), "\(name)")
        return problem != nil
    }

    @Test func aNameThatCanPassToAnotherOwnerIsRefused() {
        let first: Target = target("db:1", team: "lab")
        #expect(isRefused("db:1", among: [first, target("db:1#shop", team: "shop")]))
        #expect(isRefused("db:1", among: [first, target("db:1#lab#info", team: "lab", severity: "info")]))
        #expect(isRefused("db:1", among: [first, target("db:1#icmp", team: "shop")]))
    }

    @Test func aNameThatStaysWithItsOwnerIsAccepted() {
        let first: Target = target("db:1", team: "lab")
        #expect(!isRefused("db:1#shop", among: [first, target("db:1#shop", team: "shop")]))
        #expect(!isRefused("db:1", among: [first, target("db:1#icmp", team: "lab", severity: "critical")]))
        #expect(!isRefused("db:1", among: [first, target("orders", team: "shop")]))
        #expect(!isRefused("db:1", among: [first, target("db:1#top", team: "shop")]))
    }

    @Test func aWindowByOtherLabelsIsAccepted() {
        let shared = SharedNames([target("db:1", team: "lab"), target("db:1#shop", team: "shop")])
        #expect(shared.problem(ofWindow: "patching", labels: [Target.Label(name: "team", value: "lab")]) == nil)
    }

    @Test func eachOfFiftySharedParentsGetsOneLine() {
        var targets: [Target] = []
        for number in 0..<50 {
            let name: String = "gateway\(number)"
            targets += [target(name, team: "lab"), target(name + "#shop", team: "shop")]
            targets += [target("a\(number)", team: "lab", parent: name), target("b\(number)", team: "lab", parent: name)]
        }
        #expect(SharedNames(targets).parentProblems.count == 50)
    }
}
