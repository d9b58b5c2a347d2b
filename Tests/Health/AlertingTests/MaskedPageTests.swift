import Alerting
import ClusterHealth
import Testing

/// The labels of a page about a target with a key in its address.
@Suite struct MaskedPageTests {
    private let address = "https://a/v3/9aa3d95b3bc440fa88ea12eaa4456161"

    private func target(_ address: String, isMasked: Bool, team: String = "web") -> Target {
        let name = isMasked ? MaskedName(address)?.text() ?? "" : address
        let labels = [Target.Label(name: "link", value: name), Target.Label(name: "team", value: team)]
        return Target(name: name, address: address, probe: .http, labels: labels)
    }

    @Test func anOpenPageKeepsItsLabelsAndTheNextOneIsMasked() {
        var world = OutageWorld(target(address, isMasked: false))
        world.masksPages = false
        world.decide(.refused, [address])
        world.wait(until: 200)
        let labels = world.rules.firing.map(\.labels)
        #expect(world.rules.firing.map { $0["address"] } == [address])

        world.masksPages = true
        let masked = target(address, isMasked: true)
        world.edit([masked])
        world.decide(.refused, [masked.name])
        world.wait(until: 400)
        #expect(world.rules.firing.map(\.labels) == labels && world.pages.count == 1)

        world.decide(nil, [masked.name])
        world.wait(until: 500)
        world.decide(.refused, [masked.name])
        world.wait(until: 900)
        #expect(world.rules.firing.map { [$0["address"], $0["link"]] } == [["https://a/v3/xxxxx", masked.name]])
    }

    @Test(arguments: [("web", 1), ("shop", 2)]) func aNewTokenRepeatsNoPageButANewTeamGetsOne(team: String, pages: Int) {
        let (old, new) = (target(address, isMasked: true), target(address + "0", isMasked: true, team: team))
        var world = OutageWorld(old)
        world.decide(.refused, [old.name])
        world.wait(until: 200)
        world.edit([new])
        world.decide(.refused, [new.name])
        world.wait(until: 400)
        #expect(world.pages.count == pages && world.rules.firing.count == 1)
    }
}
