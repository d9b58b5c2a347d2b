import CommandFixtures
import StatusDocuments
import Testing

@testable import DemoCluster
@testable import OperatorCommands

@Suite struct DemoHostileTextTests {
    @Test func `the demo shows text beside its own colours`() {
        let shown = picture {
            $0.view = view(leader: hostile, [member("a", state: hostile, reason: hostile), member("b"), member("c")])
            $0.nodes[0] = DemoPicture.Node(
                member: $0.nodes[0].member, process: .running(1), status: status("a", role: hostile))
        }
        let screen = DemoScreen(colour: TextColour(isOn: false), takesEnter: true)
        let lines = screen.lines(shown, nowMilliseconds: 0) + [screen.plainLine(shown)]
        var events = DemoEvents()
        let told = events.changes(to: picture()) + events.changes(to: shown)
        #expect(isText(lines + told), "\(lines)")
    }
}
