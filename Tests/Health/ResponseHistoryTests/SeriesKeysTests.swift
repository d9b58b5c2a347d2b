import ClusterHealth
import Testing

@testable import ResponseHistory

@Suite struct SeriesKeysTests {
    @Test(arguments: [(Target.Check.method, "POST", "PUT", false), (.method, "POST", "post", true), (.headers, "Key: 1", "Key: 2", true)])
    func `only another variant is another target`(check: Target.Check, old: String, new: String, isSame: Bool) {
        let keys: [Series.Keys] = [old, new].map { value in
            let address = "https://shop.example/v3/9aa3d95b3bc440fa88ea12eaa4456161"
            let labels = [Target.Label(name: check.rawValue, value: value)]
            return Series.Keys(Target(name: MaskedName(address)?.text() ?? "", address: address, probe: .http, labels: labels))
        }
        #expect((keys[0].unchecked == keys[1].unchecked) == isSame)
        #expect((keys[0].outline == keys[1].outline) == isSame)
    }
}
